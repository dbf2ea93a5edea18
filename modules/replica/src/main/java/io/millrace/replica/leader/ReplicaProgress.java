package io.millrace.replica.leader;

import io.millrace.model.LongestWaits;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// The replication progress of one follower, as its leader knows it.
///
/// Lag is measured by goals. When the leader writes and no goal is set, its log end offset becomes the follower's
/// goal. A follower that does not reach its goal in time is behind; when it reaches it, the log end offset of that
/// moment becomes the next goal.
final class ReplicaProgress {

    /// Stands for a value that the follower has not reported yet.
    static final long UNKNOWN = -1;

    private static final long NO_GOAL = -1;

    /// A follower that fetches the same offset at least this many times, and for at least [#MIN_STUCK_NS], cannot
    /// use the records it gets there.
    private static final int MIN_STUCK_FETCHES = 8;

    private static final long MIN_STUCK_NS = TimeUnit.SECONDS.toNanos(1);

    private final int node;
    private long brokerEpoch = UNKNOWN;
    private long durableEnd = UNKNOWN;
    private long logStart = UNKNOWN;

    /// The offset to reach, and when it was set and how much the leader had written by then.
    private long goalEnd = NO_GOAL;

    private long goalNs;
    private long goalBytes;

    /// The longest time to a goal since [#pollWaitMs]; -1 if none was reached.
    private long longestWaitNs = -1;

    /// The offset of the last fetch, since when it is the same, and how often it was fetched.
    private long fetchOffset = UNKNOWN;

    private long fetchOffsetSinceNs;
    private int fetchCount;

    /// Whether the follower is in the committed ISR.
    private boolean isInSync;

    /// Whether the controller was asked to add the follower to the ISR, and may still do so.
    private boolean isAdditionRequested;

    ReplicaProgress(int node) {
        this.node = node;
    }

    int node() {
        return node;
    }

    /// The broker epoch of the follower that the offsets belong to.
    long brokerEpoch() {
        return brokerEpoch;
    }

    /// One past the last record that is durable on the follower, or [#UNKNOWN].
    long durableEnd() {
        return durableEnd;
    }

    /// The follower fetches in this broker epoch. If that is a new one, its offsets are unknown: the restart may
    /// have lost records.
    void onBrokerEpoch(long epoch) {
        if (epoch == brokerEpoch) return;
        brokerEpoch = epoch;
        durableEnd = UNKNOWN;
        logStart = UNKNOWN;
    }

    /// The follower fetches existing records, from `offset` on.
    ///
    /// @return whether the records there are suspected to be corrupt; true only once per offset
    boolean detectStuckFetch(long offset, long nowNs) {
        if (offset != fetchOffset) {
            fetchOffset = offset;
            fetchOffsetSinceNs = nowNs;
            fetchCount = 0;
        }
        boolean isLongEnough = nowNs - fetchOffsetSinceNs >= MIN_STUCK_NS;
        if (fetchCount < MIN_STUCK_FETCHES - 1 || isLongEnough) fetchCount++;
        return fetchCount == MIN_STUCK_FETCHES && isLongEnough;
    }

    /// The log start offset of the follower, or [#UNKNOWN].
    long logStart() {
        return logStart;
    }

    /// The follower reports its log start offset. A lower one than before is outdated: it came with a fetch
    /// that has waited at this leader.
    void onLogStart(long offset) {
        logStart = Math.max(logStart, offset);
    }

    /// The follower has everything before `end` on its disk.
    ///
    /// @param now this leader's log end
    void onDurable(long end, LogEnd now) {
        boolean isFirstReport = durableEnd == UNKNOWN;
        durableEnd = Math.max(durableEnd, end);
        if (goalEnd == NO_GOAL || durableEnd < goalEnd) return;
        if (!isFirstReport) longestWaitNs = Math.max(longestWaitNs, now.atNs() - goalNs);
        goalEnd = NO_GOAL;
        if (durableEnd < now.offset()) setGoalIfNone(now);
    }

    /// The leader's log has grown: sets a goal unless there is one.
    void setGoalIfNone(LogEnd now) {
        if (goalEnd != NO_GOAL) return;
        goalEnd = now.offset();
        goalNs = now.atNs();
        goalBytes = now.writtenBytes();
    }

    /// Whether the follower has been missing records of the leader for too long, or too many bytes of them.
    boolean isBehind(LogEnd now, ReplicaLagLimits limits) {
        if (goalEnd == NO_GOAL) return false;
        return now.atNs() - goalNs > limits.timeNs() || now.writtenBytes() - goalBytes > limits.bytes();
    }

    /// The longest wait for this follower since the last call; empty if there was none. The time in which it opens
    /// its log does not count, nor a goal that a follower outside the ISR may never reach.
    OptionalLong pollWaitMs(long nowNs) {
        boolean isAwaited = isInSync && goalEnd != NO_GOAL && durableEnd != UNKNOWN;
        var waits = new LongestWaits(longestWaitNs, isAwaited ? nowNs - goalNs : -1);
        longestWaitNs = -1;
        return waits.sampleMs();
    }

    /// Whether the follower has yet to reach a goal that was set before this time.
    boolean hasGoalBefore(long timeNs) {
        return goalEnd != NO_GOAL && goalNs < timeNs;
    }

    boolean isInSync() {
        return isInSync;
    }

    /// The committed ISR has changed, so an addition that was requested before is void.
    void setInSync(boolean isInSync) {
        this.isInSync = isInSync;
        isAdditionRequested = false;
    }

    boolean isAdditionRequested() {
        return isAdditionRequested;
    }

    void onAdditionRequested() {
        isAdditionRequested = true;
    }

    void onAdditionRefused() {
        isAdditionRequested = false;
    }

    /// Whether records must be durable on this follower to be committed: it is in the ISR, or the controller may
    /// add it at any moment.
    boolean isRequiredForCommit() {
        return isInSync || isAdditionRequested;
    }

    @Override
    public String toString() {
        return "node %d has offsets %d to %d%s"
                .formatted(node, logStart, durableEnd, isRequiredForCommit() ? "" : ", not required for commits");
    }
}
