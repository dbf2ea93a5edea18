package io.millrace.client.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.model.DeliveryCounts;
import io.millrace.model.DeliveryStall;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class QueueCountsTest {

    private static QueuePartition partition(int number, long oldestMs, @Nullable DeliveryStall stall) {
        return new QueuePartition("jobs", number, new DeliveryCounts(4, 3, 2, 1, oldestMs, stall));
    }

    @Test
    void recordsThatWaitToBecomeDeadLettersCountAsDead() {
        var partitions =
                List.of(partition(0, DeliveryCounts.NO_TIME, null), partition(1, 70, null), partition(2, 50, null));

        assertEquals(new QueueCounts(12L, 9L, 6L, 5L, 13L, 50L, 0L), QueueCounts.of(partitions, 5L, 10L));
    }

    @Test
    void onePartitionWithoutAnAnswerMakesTheSumsUnknown() {
        var partitions = List.of(partition(0, 70, null), new QueuePartition("jobs", 1, null));

        assertEquals(new QueueCounts(null, null, null, 5L, null, null, null), QueueCounts.of(partitions, 5L, 10L));
    }

    @Test
    void aQueueWithoutVisibleTopicsIsNotEmpty() {
        assertNull(QueueCounts.of(List.of(), null, 0L).ready());
    }

    @Test
    void partitionsWithTheSameStallAreNamedTogether() {
        var partitions = List.of(
                partition(0, 1, DeliveryStall.LOCKS), partition(1, 1, null), partition(2, 1, DeliveryStall.LOCKS));

        assertEquals(List.of(new QueueStall(DeliveryStall.LOCKS, "jobs", List.of(0, 2))), QueueStall.of(partitions));
    }
}
