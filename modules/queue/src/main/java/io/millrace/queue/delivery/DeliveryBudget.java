package io.millrace.queue.delivery;

import io.millrace.model.metrics.MemoryAccount;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;

/// Counts the [PartitionDelivery] objects of a node in its [MemoryAccount]. Each takes several times as much as
/// the stored state of its group. All event loops share it.
final class DeliveryBudget {

    /// The heap of a delivery with a member, a record in flight, and the settings and counters of its group.
    static final long DELIVERY_BYTES = 4_500;

    /// Deliveries that only a count has loaded stay in memory while all deliveries take less than this part of the
    /// heap. Otherwise the metrics of queues would keep every abandoned share group loaded.
    private static final int IDLE_DIVISOR = 32;

    private final MemoryAccount heap;

    /// One for each event loop. The other threads may see earlier counts.
    private final List<IntSupplier> counts = new CopyOnWriteArrayList<>();

    DeliveryBudget(MemoryAccount heap) {
        this.heap = heap;
        heap.track(this::usedBytes);
    }

    void track(IntSupplier deliveries) {
        counts.add(deliveries);
    }

    boolean admitsAnother() {
        return heap.admits(usedBytes(), DELIVERY_BYTES);
    }

    /// Idle deliveries must not take the memory that workers need while the heap is full.
    boolean mayKeepIdle() {
        if (heap.heapBytes() == 0) return true;
        long maxBytes = heap.heapBytes() / IDLE_DIVISOR;
        return usedBytes() < maxBytes && heap.admits(usedBytes(), maxBytes);
    }

    private long usedBytes() {
        long count = 0;
        for (var ofLoop : counts) count += ofLoop.getAsInt();
        return count * DELIVERY_BYTES;
    }
}
