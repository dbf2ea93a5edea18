package io.millrace.queue.sharestate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// The sources of dead letters that an older release has written.
class DeadLetterScansTest {

    private final ClusterImage image = image();

    private static ClusterImage image() {
        var records = new ArrayList<MetadataRecord>();
        for (var name : List.of("orders", "payroll", "dlq.first")) {
            var id = new Uuid(6, records.size());
            records.add(new TopicCreated(id, name));
            records.add(new PartitionCreated(id, 0, PartitionState.ofReplicas(List.of(1))));
        }
        records.add(new ConfigSet(ConfigResource.topic("dlq.first"), "errors.deadletterqueue.group.enable", "true"));
        return ClusterImage.EMPTY.after(records, 1);
    }

    @Test
    void theHeadersOfTheProducerOfARecordDoNotCount() {
        assertEquals(List.of("orders"), claimedSources("payroll", "orders"));
        assertEquals(List.of(), claimedSources("payroll", "deleted"));
    }

    @Test
    void aDeadLetterThatFailedAgainStillHasItsFirstSource() {
        assertEquals(List.of("dlq.first", "orders"), claimedSources("payroll", "orders", "dlq.first"));
    }

    /// Those of a dead letter whose headers name these topics.
    private List<String> claimedSources(String... topics) {
        var headers = Stream.of(topics)
                .map(topic -> new Header(DeadLetterWriter.TOPIC_HEADER, ByteBuffer.wrap(topic.getBytes(UTF_8))))
                .toList();
        return DeadLetterScans.claimedSources(image, new LogRecord(0, 5, null, null, headers));
    }
}
