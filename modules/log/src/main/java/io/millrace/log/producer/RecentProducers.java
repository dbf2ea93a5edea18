package io.millrace.log.producer;

import io.millrace.logdir.ProducerBudget;
import io.millrace.model.record.OneTimeProducers;
import java.util.LinkedHashMap;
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

    /// Adds a producer that has just been seen, or updates its place and size.
    ///
    /// @param oldBytes its size before; 0 if it is new
    void put(ProducerState state, int oldBytes) {
        Long id = state.producerId;
        if (state.txnFirstOffset() == ProducerState.NONE) {
            if (queueOf(id).putLast(id, state) == null) inTransaction.remove(id);
        } else if (inTransaction.put(id, state) == null) {
            queueOf(id).remove(id);
        }
        newest = state;
        peakSize = Math.max(peakSize, evictable.size() + oneTime.size());
        resize(state.heapBytes() - oldBytes);
    }

    boolean tryAdmit(long nowNs) {
        evict(Long.MAX_VALUE, nowNs);
        return budget.tryAdmit(heapBytes, ProducerState.NEW_BYTES, nowNs);
    }

    /// Forgets the least recently seen producers, as long as they have expired or the budget demands it.
    void evict(long expiryNs, long nowNs) {
        evict(oneTime, OneTimeProducers.EXPIRATION.toNanos(), expiryNs, nowNs);
        evict(evictable, 0, expiryNs, nowNs);
        int size = evictable.size() + oneTime.size();
        if (size < peakSize / SHRINK_FACTOR) {
            evictable = new LinkedHashMap<>(evictable);
            oneTime = new LinkedHashMap<>(oneTime);
            peakSize = size;
        }
    }

    /// @param activeNs for so long after its last batch, a producer does not count as idle
    private void evict(Map<Long, ProducerState> queue, long activeNs, long expiryNs, long nowNs) {
        for (var states = queue.values().iterator(); states.hasNext(); ) {
            var oldest = states.next();
            long unseenNs = nowNs - oldest.lastSeenNs();
            if (unseenNs < expiryNs) {
                long idleNs = unseenNs < activeNs ? 0 : unseenNs;
                if (!budget.mustEvict(heapBytes, idleNs)) break;
                budget.onEvicted(idleNs);
            }
            states.remove();
            onRemoved(oldest);
        }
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
