package io.millrace.client.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.client.read.MessageCounter.Count;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class MessageCounterTest {

    private static MessageCounter start(TopicInMemory kafka, int partitions, Map<Integer, Long> firsts)
            throws Exception {
        var topic = new MetadataResponseTopic().setName(TopicInMemory.NAME);
        for (int i = 0; i < partitions; i++)
            topic.partitions()
                    .add(new MetadataResponsePartition().setPartitionIndex(i).setLeaderId(i));
        return MessageCounter.start(kafka, topic, firsts);
    }

    private static long finish(MessageCounter counter) throws Exception {
        while (!counter.isComplete()) counter.step();
        return counter.messages();
    }

    @Test
    void offsetsThatCompactionOrDeletionHaveEmptiedDoNotCount() {
        var batch = MemoryRecords.builder(ByteBuffer.allocate(256), Compression.NONE, TimestampType.CREATE_TIME, 0);
        for (long offset : List.of(0L, 4L, 9L)) batch.appendWithOffset(offset, new SimpleRecord(new byte[1]));
        var data = new PartitionData().setRecords(batch.build());

        assertEquals(new Count(3, 10, 10), MessageCounter.add(new Count(0, 0, 10), data, _ -> {}));
        assertEquals(new Count(2, 10, 10), MessageCounter.add(new Count(0, 2, 10), data, _ -> {}));
    }

    @Test
    void aCountContinuesAndNamesThePartitionsThatItLacks() throws Exception {
        var kafka = new TopicInMemory()
                .with("a", "b", "c")
                .with("d")
                .with("e")
                .withSilentNode(1)
                .withEmptyFetch(Errors.NONE, 3);
        var counter = start(kafka, 3, Map.of(0, 1L));

        assertEquals(3, finish(counter));
        assertEquals(List.of(1), counter.missingPartitions());
    }

    @Test
    void aCountGoesOnWhereRetentionHasStopped() throws Exception {
        var kafka = new TopicInMemory().with("a", "b", "c");
        var counter = start(kafka, 1, Map.of());
        kafka.withStart(0, 2);

        assertEquals(1, finish(counter));
    }

    @Test
    void aStepReadsOnlyAFewMebibytes() throws Exception {
        var counter = start(new TopicInMemory().with("a".repeat(5 << 20)).with("b"), 2, Map.of());
        counter.step();

        assertFalse(counter.isComplete());
        assertEquals(2, finish(counter));
    }
}
