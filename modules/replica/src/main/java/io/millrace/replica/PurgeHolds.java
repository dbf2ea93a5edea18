package io.millrace.replica;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/// Keeps compaction from purging tombstones and markers that a node is about to copy. Otherwise a copy that takes
/// longer than `delete.retention.ms` would start anew for ever. Nothing is lost without a hold: see [PurgeCheck].
final class PurgeHolds {

    /// A node that has copied nothing for this long holds nothing.
    static final long MAX_STANDSTILL_NS = TimeUnit.MINUTES.toNanos(10);

    /// A node has copied the log up to `offset`, since `sinceNs`.
    private record Hold(long offset, long sinceNs) {}

    /// By node: a follower, or this node while it moves the log to another directory.
    private final Map<Integer, Hold> holds = new TreeMap<>();

    /// A node copies the log from `offset` on.
    void onCopying(int node, long offset, long nowNs) {
        var hold = holds.get(node);
        if (hold == null || hold.offset() != offset) holds.put(node, new Hold(offset, nowNs));
    }

    void release(int node) {
        holds.remove(node);
    }

    /// The offset before which compaction may purge. Any purge makes a copy that ends before the purge point start
    /// anew, so such a copy holds everything.
    ///
    /// @param purgedEnd up to where the log is purged
    /// @param isPresent whether a node is expected to go on copying
    long maxPurgedEnd(long purgedEnd, IntPredicate isPresent, long nowNs) {
        long lowest = holds.entrySet().stream()
                .filter(entry -> isPresent.test(entry.getKey()))
                .map(Map.Entry::getValue)
                .filter(hold -> nowNs - hold.sinceNs() < MAX_STANDSTILL_NS)
                .mapToLong(Hold::offset)
                .min()
                .orElse(Long.MAX_VALUE);
        return lowest < purgedEnd ? 0 : lowest;
    }
}
