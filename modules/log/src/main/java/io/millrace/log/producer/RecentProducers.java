package io.millrace.log.producer;

import io.millrace.logdir.ProducerBudget;
import io.millrace.model.record.OneTimeProducers;
import io.millrace.model.record.RecordBatch;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The producers that a log remembers, within the [ProducerBudget] of its node. A producer with an open
/// transaction is never forgotten.
final class RecentProducers {

    /// A hash map never shrinks, so it is replaced when it has been this many times as large.
    private static final int SHRINK_FACTOR = 4;

    private final ProducerBudget budget;

    /// The producers without an open transaction, the least recently seen first.
    private SequencedMap<Long, ProducerState> evictable = new LinkedHashMap<>();

    /// The same for [OneTimeProducers], which may repeat their batch until they expire.
    private SequencedMap<Long, ProducerState> oneTime = new LinkedHashMap<>();

    private final Map<Long, ProducerState> inTransaction = new TreeMap<>();

    /// By whether they are [OneTimeProducers]. A truncation keeps them, because bounds may be too high.
    private final Map<Boolean, EvictedProducers> evicted = new TreeMap<>();

    private @Nullable ProducerState newest;
    private int peakSize;
    private long heapBytes;
    private boolean isReleased;

    RecentProducers(ProducerBudget budget) {
        this.budget = budget;
    }

    @Nullable
    ProducerState find(long producerId) {
        if (newest != null && newest.producerId == producerId) return newest;
        var state = queueOf(producerId).get(producerId);
        return state != null ? state : inTransaction.get(producerId);
    }

    /// Adds a producer that has just been seen, or updates its place.
    void put(ProducerState state, boolean isNew) {
        Long id = state.producerId;
        if (state.txnFirstOffset() == ProducerState.NONE) {
            if (queueOf(id).putLast(id, state) == null) inTransaction.remove(id);
        } else if (inTransaction.put(id, state) == null) {
            queueOf(id).remove(id);
        }
        newest = state;
        peakSize = Math.max(peakSize, evictable.size() + oneTime.size());
        if (isNew) resize(state.heapBytes());
    }

    boolean tryAdmit(long nowNs) {
        evict(Long.MAX_VALUE, nowNs);
        return budget.tryAdmit(heapBytes, ProducerState.MAX_BYTES, !evicted.isEmpty(), nowNs);
    }

    /// Whether a producer that was evicted, and is not idle yet, may have sent `batch` before.
    boolean mayBeRetryOfEvicted(RecordBatch batch, long nowNs) {
        var bounds = evicted.get(OneTimeProducers.isOneTime(batch.producerId()));
        return bounds != null
                && !isIdle(bounds.maxId(), nowNs - bounds.lastSeenNs())
                && bounds.mayHaveSent(batch, retryTime(bounds.maxId()));
    }

    void addEvicted(EvictedProducers bounds) {
        evicted.merge(OneTimeProducers.isOneTime(bounds.maxId()), bounds, EvictedProducers::merge);
    }

    List<EvictedProducers> evicted() {
        return List.copyOf(evicted.values());
    }

    /// Forgets the least recently seen producers, as long as they have expired or the budget demands it.
    void evict(long expiryNs, long nowNs) {
        if (peakSize == 0 && evicted.isEmpty()) return;
        evicted.values().removeIf(bounds -> isIdle(bounds.maxId(), nowNs - bounds.lastSeenNs()));
        evict(oneTime, expiryNs, nowNs);
        evict(evictable, expiryNs, nowNs);
        evictOverflow();
        int size = evictable.size() + oneTime.size();
        if (size < peakSize / SHRINK_FACTOR) {
            evictable = new LinkedHashMap<>(evictable);
            oneTime = new LinkedHashMap<>(oneTime);
            peakSize = size;
        }
    }

    private void evict(Map<Long, ProducerState> queue, long expiryNs, long nowNs) {
        for (var states = queue.values().iterator(); states.hasNext(); ) {
            var oldest = states.next();
            long unseenNs = nowNs - oldest.lastSeenNs();
            if (unseenNs < expiryNs) {
                if (!isIdle(oldest.producerId, unseenNs) || !budget.mustEvictIdle(heapBytes)) break;
                budget.onIdleEvicted();
            }
            states.remove();
            onRemoved(oldest);
        }
    }

    /// Takes from the longer queue, so that a flood of one kind of producers spares the other kind.
    private void evictOverflow() {
        while (budget.mustEvictActive(heapBytes)) {
            var oldest = (oneTime.size() > evictable.size() ? oneTime : evictable).pollFirstEntry();
            if (oldest == null) return;
            addEvicted(oldest.getValue().asEvicted());
            budget.onActiveEvicted();
            onRemoved(oldest.getValue());
        }
    }

    private boolean isIdle(long producerId, long unseenNs) {
        return unseenNs >= retryTime(producerId).toNanos();
    }

    private Duration retryTime(long producerId) {
        return OneTimeProducers.isOneTime(producerId) ? OneTimeProducers.EXPIRATION : budget.minIdle();
    }

    /// Forgets the producers that match and have no open transaction.
    void forgetIf(Predicate<ProducerState> filter) {
        forgetIf(oneTime, filter);
        forgetIf(evictable, filter);
    }

    private void forgetIf(Map<Long, ProducerState> queue, Predicate<ProducerState> filter) {
        for (var states = queue.values().iterator(); states.hasNext(); ) {
            var state = states.next();
            if (!filter.test(state)) continue;
            states.remove();
            onRemoved(state);
        }
    }

    /// In the order in which they can be dispensed with.
    Stream<ProducerState> stream() {
        return Stream.of(oneTime, evictable, inTransaction).flatMap(states -> states.values().stream());
    }

    void clear() {
        oneTime.clear();
        evictable.clear();
        inTransaction.clear();
        newest = null;
        resize(-heapBytes);
    }

    void releaseBudget() {
        resize(-heapBytes);
        isReleased = true;
    }

    private SequencedMap<Long, ProducerState> queueOf(long producerId) {
        return OneTimeProducers.isOneTime(producerId) ? oneTime : evictable;
    }

    private void onRemoved(ProducerState state) {
        newest = null;
        resize(-state.heapBytes());
    }

    private void resize(long addedBytes) {
        if (addedBytes == 0 || isReleased) return;
        budget.onResized(heapBytes, heapBytes + addedBytes);
        heapBytes += addedBytes;
    }
}
