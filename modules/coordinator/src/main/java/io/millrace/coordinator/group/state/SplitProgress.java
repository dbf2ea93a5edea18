package io.millrace.coordinator.group.state;

import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a coordinator has found out about a group in topics with splits, beyond its committed offsets. It is
/// forgotten with the last member, and the next coordinator finds it out again. Without it, a group only waits
/// longer.
///
/// Each map has at most one entry for each partition of those topics.
public final class SplitProgress {

    /// Shared by the groups that have never waited, and never changed.
    static final SplitProgress NONE = new SplitProgress();

    /// A time in which the group awaits partitions.
    ///
    /// @param withheld      the children that running members have not been assigned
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

    /// What shows that a group that waits is still at work.
    ///
    /// @param activeMs when it last fetched a record before a split, or committed a part of its backlog
    /// @param ends     where that backlog ends: records that came later may keep a group busy for ever
    /// @param backlog  the number of offsets between its commits and these ends
    /// @param hasTimedOut whether a part of this wait has ended without a commit
    /// @param fetched  the parents that it has fetched up to a split without committing that
    public record Activity(
            long activeMs,
            Map<PartitionId, Long> ends,
            long backlog,
            boolean hasTimedOut,
            Map<PartitionId, Fetched> fetched) {

        static final Activity NONE = new Activity(0, Map.of(), 0, false, Map.of());
    }

    /// @param splitOffset the group has fetched past it
    /// @param committed   its offset in that parent when it had first done so; 0 without a commit
    public record Fetched(long splitOffset, long committed) {}

    private final Map<PartitionId, Scan> scans = new HashMap<>();
    private final Map<PartitionId, Long> assumed = new HashMap<>();
    private final Map<PartitionId, Long> begunMs = new HashMap<>();
    private final Map<PartitionId, Long> pausedMs = new HashMap<>();
    private final Map<PartitionId, String> offers = new LinkedHashMap<>();
    private final Map<String, List<Integer>> heldUp = new TreeMap<>();
    private @Nullable Wait currentWait;
    private Activity activity = Activity.NONE;
    private long nextProbeMs;

    /// Null unless the group waits. While it does, the timer [TimerKeys#splits] is set.
    public @Nullable Wait currentWait() {
        return currentWait;
    }

    public Scan scan(PartitionId parent) {
        return scans.getOrDefault(parent, Scan.NONE);
    }

    /// How far the group is taken to have read a parent, whatever it has committed.
    public long assumed(PartitionId parent) {
        return assumed.getOrDefault(parent, 0L);
    }

    /// When a member learned that it has no offset in a parent; 0 if that was before the wait.
    public long begunMs(PartitionId parent) {
        return begunMs.getOrDefault(parent, 0L);
    }

    /// The children that begin at offset 0 without a commit, each with the assignment for which that holds.
    public Map<PartitionId, String> offers() {
        return Collections.unmodifiableMap(offers);
    }

    /// The awaited partitions that are withheld, or whose fetches were paused, by topic.
    public Map<String, List<Integer>> heldUp() {
        return Collections.unmodifiableMap(heldUp);
    }

    public Activity activity() {
        return activity;
    }

    /// When to ask the replicas of the parents about the members again.
    public long nextProbeMs() {
        return nextProbeMs;
    }

    /// When a fetch was last paused for the member that has this parent.
    public long pausedMs(PartitionId parent) {
        return pausedMs.getOrDefault(parent, 0L);
    }

    long heapBytes() {
        int entries = scans.size()
                + assumed.size()
                + begunMs.size()
                + pausedMs.size()
                + offers.size()
                + activity.ends().size()
                + activity.fetched().size();
        return entries * Group.PARTITION_BYTES;
    }

    void apply(SplitRecord record) {
        switch (record) {
            case SplitRecord.WaitChanged changed -> {
                currentWait = changed.next();
                if (currentWait == null) activity = Activity.NONE;
            }
            case SplitRecord.ScanChanged changed -> scans.put(changed.parent(), changed.scan());
            case SplitRecord.PositionAssumed(var _, var parent, long offset) ->
                assumed.merge(parent, offset, Math::max);
            case SplitRecord.ParentBegun begun -> begunMs.put(begun.parent(), begun.timeMs());
            case SplitRecord.OfferChanged changed -> offers.compute(changed.child(), (_, _) -> changed.taker());
            case SplitRecord.ActivityChanged changed -> activity = changed.activity();
            case SplitRecord.ProbeScheduled scheduled -> nextProbeMs = scheduled.timeMs();
            case SplitRecord.FetchPaused paused ->
                paused.parents().forEach(parent -> pausedMs.put(parent, paused.timeMs()));
            case SplitRecord.HeldUp(var _, var topic, var partitions) ->
                heldUp.compute(topic, (_, _) -> partitions.isEmpty() ? null : partitions);
            case SplitRecord.TimedOut _, SplitRecord.ClientIdShared _, SplitRecord.Abandoned _ -> {}
        }
    }
}
