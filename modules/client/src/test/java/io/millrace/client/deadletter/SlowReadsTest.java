package io.millrace.client.deadletter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.deadletter.DeadLetterOrigin.Writer;
import io.millrace.client.read.TopicInMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Dead letters, and their records, that a leader does not send at once.
final class SlowReadsTest {

    /// A download takes long, then the store fails, then a new leader does not know the end yet.
    private final TopicInMemory topic = new TopicInMemory()
            .with("a", "b")
            .withEmptyFetch(Errors.NONE, 2)
            .withEmptyFetch(Errors.KAFKA_STORAGE_ERROR, -1)
            .withEmptyFetch(Errors.NONE, -1);

    private static DeadLetterScan scan(TopicInMemory kafka) {
        var described = new MetadataResponseTopic()
                .setName(TopicInMemory.NAME)
                .setPartitions(List.of(new MetadataResponsePartition()));
        return new DeadLetterScan(
                kafka, described, new DeadLetterScan.Limits(Duration.ofSeconds(20), Duration.ofSeconds(10)));
    }

    private static DeadLetterOrigin origin(long offset) {
        return new DeadLetterOrigin(Writer.SHARE_GROUP, TopicInMemory.NAME, null, 0, offset, "billing", 1, "");
    }

    @Test
    void aScanWaitsForItsDeadLetters() throws Exception {
        var offsets = new ArrayList<Long>();
        var scan = scan(topic);
        scan.read(
                new DeadLetterStates(Map.of()),
                letter -> offsets.add(letter.record().offset()));
        assertEquals(List.of(0L, 1L), offsets);
        assertTrue(scan.isComplete());
    }

    @Test
    void aRedriveWaitsForTheRecordAtTheSource() throws Exception {
        assertNotNull(scan(topic).readSource(origin(1)));
    }

    @Test
    void aRedriveDoesNotWaitForADeletedRecord() throws Exception {
        assertNull(scan(new TopicInMemory().with("a").withStart(0, 1)).readSource(origin(0)));
    }
}
