package io.millrace.client.deadletter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.millrace.client.topic.KeyWriters;
import io.millrace.client.topic.TopicKeys;
import io.millrace.model.Split;
import io.millrace.model.Splits;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.KeyReport;
import io.millrace.wire.Partitioner;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RedriveSourceTest {

    private static final Splits GROWN =
            new Splits(List.of(Split.open(0, 1, 8, 0).with(Split.State.FINAL, 10)));
    private static final ByteBuffer KEY = StandardCharsets.UTF_8.encode("order-7");

    private static RedriveSource source(@Nullable Partitioner declared, Splits splits, KeyReport... seen) {
        return new RedriveSource(
                Uuid.ONE_UUID,
                Uuid.ONE_UUID,
                8,
                new KeyWriters(new TopicKeys(8, declared, splits), List.of(seen), true),
                null,
                null);
    }

    @Test
    void aRecordFromBeforeASplitFollowsItsKey() {
        assertNotEquals(0, Partitioner.MURMUR2.partitionOf(KEY, 8));
        assertEquals(
                Partitioner.MURMUR2.partitionOf(KEY, 8), source(null, GROWN).partitionOf(KEY, 0, 9));
    }

    @Test
    void otherRecordsKeepTheirPartition() {
        assertEquals(0, source(null, GROWN).partitionOf(KEY, 0, 10));
        assertEquals(0, source(null, GROWN).partitionOf(null, 0, 9));
        assertEquals(0, source(null, Splits.NONE).partitionOf(KEY, 0, 9));
    }

    @Test
    void aDeclaredPartitionerDecides() {
        for (var declared : Partitioner.values())
            assertEquals(declared.partitionOf(KEY, 8), source(declared, GROWN).partitionOf(KEY, 0, 9));
    }

    @Test
    void otherwiseThePartitionerOfTheProducersDecides() {
        var seen = new KeyReport(new ClientIdentity("", "", "", "", ""), "t", List.of("crc32"), 9, 0, 0, false);
        assertEquals(
                Partitioner.CRC32.partitionOf(KEY, 8), source(null, GROWN, seen).partitionOf(KEY, 0, 9));
    }
}
