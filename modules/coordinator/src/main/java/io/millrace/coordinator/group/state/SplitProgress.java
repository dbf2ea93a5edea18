package io.millrace.coordinator.group.state;

import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a coordinator has found out about a group in topics with splits, beyond its committed offsets. It is
/// forgotten with the last member, and the next coordinator finds it out again. Without it, a group only waits
/// longer.
///
/// Each map has at most one entry for each partition of those topics.
public final class SplitProgress {

    /// Shared by the groups that have never waited, and never changed.
    static final SplitProgress NONE = new SplitProgress();

    /// A time in which partitions are withheld from the group.
    ///
    /// @param withheld      what the assignment of a classic group lacks
    /// @param rebalanceAtMs when a classic group rebalances for the growth at `sinceMs`; -1 if that is not owed
    public record Wait(long sinceMs, Set<PartitionId> withheld, long rebalanceAtMs) {

        /// A group that has caught up waits for a shorter time.
        private static final long SHORT_MS = 10_000;

        private static final int SHORT_INTERVAL_MS = 200;
        private static final int LONG_INTERVAL_MS = 1_000;

        public Wait(long sinceMs, Set<PartitionId> withheld) {
            this(sinceMs, withheld, -1);
        }

        public boolean isRebalanceOwed() {
            return rebalanceAtMs >= 0;
        }

        /// The time between two checks, and between the heartbeats of a member that waits.
        public int intervalMs(long nowMs) {
            return nowMs - sinceMs < SHORT_MS ? SHORT_INTERVAL_MS : LONG_INTERVAL_MS;
        }
    }

    /// The latest search for the group's next record in a parent.
    ///
    /// @param empty offsets without such a record
    public record Scan(OffsetRange empty, long timeMs, boolean isRunning) {

        static final Scan NONE = new Scan(new OffsetRange(0, 0), 0, false);
    }

    /// Where the group has begun a partition in which it has no committed offset.
    public sealed interface Start {

        /// A member reads the partition, and the leader may know from where.
        ///
        /// @param askedMs   when the member learned that it has no offset; [#EARLIER] if before the wait
        /// @param dueMs     when to ask the leader; [#RUNNING] while it is being asked
        /// @param isAwaited whether the children wait for the leader's first answer
        record Unknown(long askedMs, long dueMs, boolean isAwaited) implements Start {

            public static final long EARLIER = -1;
            public static final long RUNNING = Long.MAX_VALUE;
        }

        /// At what was the end then.
        ///
        /// @param offeredUntilMs until then, members get this offset as if it were committed
        record AtEnd(long offset, long offeredUntilMs) implements Start {}
    }

    private final Map<PartitionId, Scan> scans = new HashMap<>();
    private final Map<PartitionId, Start> starts = new LinkedHashMap<>();
    private final Map<PartitionId, Long> ends = new HashMap<>();
    private @Nullable Wait currentWait;

    /// Null unless the group waits. While it does, the timer [TimerKeys#splits] is set.
    public @Nullable Wait currentWait() {
        return currentWait;
    }

    public Scan scan(PartitionId parent) {
        return scans.getOrDefault(parent, Scan.NONE);
    }

    public Map<PartitionId, Start> starts() {
        return Collections.unmodifiableMap(starts);
    }

    /// The offset at which a member begins if none is committed; -1 if that is up to the member.
    public long offered(PartitionId partition, long nowMs) {
        return starts.get(partition) instanceof Start.AtEnd start && nowMs < start.offeredUntilMs()
                ? start.offset()
                : -1;
    }

    public boolean hasOffers(long nowMs) {
        for (var partition : starts.keySet()) if (offered(partition, nowMs) >= 0) return true;
        return false;
    }

    /// See [SplitRecord.EndsNoted]; null if unknown.
    public @Nullable Long end(PartitionId partition) {
        return ends.get(partition);
    }

    long heapBytes() {
        return (scans.size() + starts.size() + ends.size()) * Group.PARTITION_BYTES;
    }

    void apply(SplitRecord record) {
        switch (record) {
            case SplitRecord.WaitChanged changed -> currentWait = changed.next();
            case SplitRecord.ScanChanged changed -> scans.put(changed.parent(), changed.scan());
            case SplitRecord.StartChanged changed -> starts.put(changed.partition(), changed.start());
            case SplitRecord.EndsNoted noted -> noted.ends().forEach(ends::putIfAbsent);
        }
    }
}
