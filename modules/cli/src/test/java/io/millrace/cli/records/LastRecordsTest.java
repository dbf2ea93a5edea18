package io.millrace.cli.records;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.offset.OffsetBounds;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class LastRecordsTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /// Searches a partition whose leader sends nothing.
    private static boolean timesOut(long endOffset) {
        try (var consumer = new MockConsumer<byte[], byte[]>("none")) {
            var search = new LastRecords(consumer, Duration.ofMillis(10));
            var _ = search.find(Set.of(ORDERS), new OffsetBounds(Map.of(ORDERS, 0L), Map.of(ORDERS, endOffset)), 10);
            return search.hasTimedOut();
        }
    }

    @Test
    void aTimeoutIsToldFromAnEmptyPartition() {
        assertTrue(timesOut(100));
        assertFalse(timesOut(0));
    }
}
