package io.millrace.replica.leader;

import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Handover;
import io.millrace.metadata.image.Node;
import io.millrace.model.PartitionId;
import io.millrace.replica.read.ReadContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The state of a partition leader during one leader epoch: how far the followers have replicated, and which
/// records are committed as a result.
///
/// What holds after every method:
/// 1. A record is committed when it is durable on every replica of the maximal ISR (KIP-497), and enough replicas
///    are in sync. The maximal ISR is the committed one plus the replicas that the controller was asked to add. A
///    replica to be removed counts until the removal is committed.
/// 2. Every ISR change is requested with the partition epoch it was based on, so that only one of two can be
///    applied. A request with an older partition epoch is void.
public final class LeaderState {

    private final PartitionId id;
    private final long epochStartOffset;
    private final ReplicaProgress[] followers;
    private PartitionLeadership leadership;
    private long writtenBytes;

    /// Whether an ISR change was requested, and there is no response yet.
    private boolean isRequestInFlight;

    /// The last requested ISR change. It may be applied as long as the partition has the partition epoch that it
    /// names.
    private @Nullable IsrChange requestedChange;

    /// When the current [Handover] times out; null without a handover.
    private @Nullable Long handoverDeadlineNs;

    private boolean isHandingOver;

    /// @param logEnd the log end offset: this leader's own records start there
    public LeaderState(PartitionId id, PartitionLeadership leadership, long logEnd, long nowNs) {
        this.id = id;
        this.epochStartOffset = logEnd;
        this.leadership = leadership;
        this.followers = leadership.state().replicas().stream()
                .filter(node -> node != leadership.nodeId())
                .map(ReplicaProgress::new)
                .toArray(ReplicaProgress[]::new);
        for (var follower : followers) {
            follower.setGoalIfNone(new LogEnd(logEnd, 0, nowNs));
            follower.setInSync(isInSync(follower));
        }
    }

    /// Applies a new partition state in the same leader epoch. A requested ISR change counts until the partition
    /// epoch changes: then it either has been applied or never can be.
    public void updateLeadership(PartitionLeadership newLeadership) {
        boolean isNewState =
                newLeadership.state().partitionEpoch() > leadership.state().partitionEpoch();
        leadership = newLeadership;
        if (!isNewState) return;
        isRequestInFlight = false;
        for (var follower : followers) follower.setInSync(isInSync(follower));
    }

    private boolean isInSync(ReplicaProgress follower) {
        return leadership.state().inSync().contains(follower.node());
    }

    /// Begins or ends a [Handover], and returns whether it has just ended.
    public boolean updateHandover(ClusterImage image, long nowNs) {
        if (!Handover.awaitsDemotedFollower(image, leadership.state())) handoverDeadlineNs = null;
        else if (handoverDeadlineNs == null) handoverDeadlineNs = nowNs + Handover.TIMEOUT.toNanos();
        boolean wasHandingOver = isHandingOver;
        isHandingOver = handoverDeadlineNs != null && nowNs < handoverDeadlineNs;
        return wasHandingOver && !isHandingOver;
    }

    /// Meanwhile nothing is acknowledged: a slow follower never reaches a high watermark that keeps advancing.
    public boolean isHandingOver() {
        return isHandingOver;
    }

    public boolean hasFollowers() {
        return followers.length > 0;
    }

    /// The log end offset at the start of this leader epoch. Until it is committed, the high watermark may be
    /// lower than the one that an earlier leader has reported.
    public long epochStartOffset() {
        return epochStartOffset;
    }

    /// The leader's log has written more.
    ///
    /// @param end the new log end offset
    public void onWritten(long bytes, long end, long nowNs) {
        writtenBytes += bytes;
        var now = new LogEnd(end, writtenBytes, nowNs);
        for (var follower : followers) follower.setGoalIfNone(now);
    }

    private LogEnd logEndAt(long offset, long nowNs) {
        return new LogEnd(offset, writtenBytes, nowNs);
    }

    /// One past the last committed record: everything before it is durable on every replica of the maximal ISR. 0
    /// when too few replicas are in sync to commit anything.
    ///
    /// @param durableEnd one past the last record that is durable on this node
    public long committedEnd(long durableEnd) {
        if (!leadership.hasEnoughInSync()) return 0;
        long committedEnd = durableEnd;
        for (var follower : followers) {
            if (follower.isRequiredForCommit()) committedEnd = Math.min(committedEnd, follower.durableEnd());
        }
        return committedEnd;
    }

    /// The lowest log start offset in the maximal ISR; 0 while too few replicas are in sync, because then no
    /// deletion is final.
    ///
    /// @param localLogStart the log start offset of this node
    public long lowestLogStart(long localLogStart) {
        if (!leadership.hasEnoughInSync()) return 0;
        long lowest = localLogStart;
        for (var follower : followers) {
            if (follower.isRequiredForCommit()) lowest = Math.min(lowest, follower.logStart());
        }
        return lowest;
    }

    /// The highest log start offset in the maximal ISR, as far as it is known.
    public long highestLogStart(long localLogStart) {
        long highest = localLogStart;
        for (var follower : followers)
            if (follower.isRequiredForCommit()) highest = Math.max(highest, follower.logStart());
        return highest;
    }

    /// The progress of a follower; null when the node is not a replica.
    private @Nullable ReplicaProgress progressOf(int node) {
        for (var follower : followers) if (follower.node() == node) return follower;
        return null;
    }

    /// A follower fetches from `offset` on.
    ///
    /// @param logEnd this leader's log end offset
    /// @return whether the records there may be corrupt, since the follower cannot use them
    public boolean onFetch(ReadContext.Follower fetch, long offset, long logEnd, long nowNs) {
        var follower = progressOf(fetch.node());
        if (follower == null) return false;
        follower.onBrokerEpoch(fetch.brokerEpoch());
        return offset < logEnd && follower.detectStuckFetch(offset, nowNs);
    }

    /// A follower reports the start offset of its log. Reports of an earlier broker epoch are ignored.
    public void onLogStart(int node, long brokerEpoch, long start) {
        var follower = progressOf(node);
        if (follower != null && follower.brokerEpoch() == brokerEpoch) follower.onLogStart(start);
    }

    /// See `Partition.replicaHasOffset`.
    public boolean replicaHasOffset(int node, long offset) {
        var follower = progressOf(node);
        return follower != null && follower.logStart() <= offset && offset <= follower.durableEnd();
    }

    /// A follower reports its durable offset. Reports of an earlier broker epoch are ignored.
    ///
    /// @param end    one past the last record that is durable on the follower
    /// @param logEnd this leader's log end offset
    /// @return whether the high watermark depends on this follower
    public boolean onDurable(int node, long brokerEpoch, long end, long logEnd, long nowNs) {
        var follower = progressOf(node);
        if (follower == null || follower.brokerEpoch() != brokerEpoch) return true;
        follower.onDurable(end, logEndAt(logEnd, nowNs));
        return follower.isRequiredForCommit();
    }

    /// Whether the ISR stays as it is, and all followers that are up have this log.
    public boolean isSettled(long logStart, long logEnd, ClusterImage image) {
        if (isRequestInFlight || leadership.isUnconfirmed()) return false;
        for (var follower : followers) {
            var node = image.node(follower.node()).filter(known -> !known.isFenced());
            boolean staysOut = !follower.isRequiredForCommit()
                    && node.filter(Node::isDemoted).isPresent();
            boolean hasLog = (follower.isInSync() || staysOut)
                    && follower.durableEnd() >= logEnd
                    && follower.logStart() >= logStart;
            if (!hasLog && (follower.isRequiredForCommit() || node.isPresent())) return false;
        }
        return true;
    }

    /// Passes on the node id of each follower, and the longest wait for it since the last call in milliseconds.
    /// Outside the ISR only demoted nodes count, for their probation: other replicas are expected to be behind.
    public void pollWaits(ClusterImage image, long nowNs, ObjLongConsumer<Integer> action) {
        for (var follower : followers) {
            var waitMs = follower.pollWaitMs(nowNs);
            if (waitMs.isPresent()
                    && (follower.isInSync()
                            || image.node(follower.node())
                                    .filter(Node::isDemoted)
                                    .isPresent())) action.accept(follower.node(), waitMs.getAsLong());
        }
    }

    /// Passes on the followers that may have stopped fetching: they have something to do, and have not done it.
    public void forEachSilentFollower(long logStart, long nowNs, IntConsumer action) {
        for (var follower : followers)
            if (!follower.isInSync() || follower.logStart() < logStart || follower.hasGoalBefore(nowNs))
                action.accept(follower.node());
    }

    /// The ISR change to request now, or null: removes followers that lag, and adds those that have caught up.
    /// From now on the added ones count towards the high watermark. A new partition is confirmed by naming the ISR
    /// that it has.
    ///
    /// If the outcome of an ISR change is unknown, the replicas it would add still count towards the high
    /// watermark, because it may yet be applied. Resend the identical request until it is applied or the partition
    /// epoch changes.
    ///
    /// @param logStart      this node's log start offset, as synced to disk
    /// @param highWatermark the high watermark of the partition
    /// @param logEnd        this leader's log end offset
    public @Nullable IsrChange proposeIsrChange(
            ClusterImage image, long logStart, long highWatermark, long logEnd, long nowNs, ReplicaLagLimits limits) {
        if (isRequestInFlight) return null;
        var now = logEndAt(logEnd, nowNs);
        boolean isChanged = leadership.isUnconfirmed();
        boolean isUnresolved = false;
        var members = new ArrayList<IsrMember>(followers.length + 1);
        members.add(member(image, leadership.nodeId()));
        for (var follower : followers) {
            boolean shouldBeInSync = follower.isInSync()
                    ? !follower.isBehind(now, limits)
                    : hasCaughtUp(follower, logStart, highWatermark) && isAcceptable(image, follower);
            isChanged |= shouldBeInSync != follower.isInSync();
            isUnresolved |= follower.isAdditionRequested();
            if (shouldBeInSync) members.add(member(image, follower.node()));
        }
        if (!isChanged && !isUnresolved) return null;
        isRequestInFlight = true;
        var state = leadership.state();
        var successor = members.size() < leadership.minInSync() ? findSuccessor(image, nowNs, limits) : null;
        var inSync = successor == null ? List.copyOf(members) : List.of(member(image, successor.node()));
        if (isChanged) onChangeRequested(new IsrChange(id, state.leaderEpoch(), state.partitionEpoch(), inSync));
        return requestedChange;
    }

    /// The follower that should lead, instead of this node with too small an ISR; null if the others cannot go on
    /// either. When all followers are silent although the controller hears them, this node is the likely cause.
    /// Followers that are only slow do not take over: they lack records that were acknowledged with `acks=1`.
    ///
    /// The successor starts as the only member of the ISR. So this replica stays eligible, in case it fails.
    private @Nullable ReplicaProgress findSuccessor(ClusterImage image, long nowNs, ReplicaLagLimits limits) {
        if (!limits.mayHandOver() || !image.level().includes(ClusterLevel.LEADER_HANDOVER)) return null;
        var active = Arrays.stream(followers)
                .filter(follower -> isAcceptable(image, follower))
                .toList();
        if (active.size() < leadership.minInSync()
                || !active.stream().allMatch(follower -> follower.hasGoalBefore(nowNs - limits.timeNs() / 2)))
            return null;
        return active.stream()
                .filter(ReplicaProgress::isInSync)
                .max(Comparator.comparingLong(ReplicaProgress::durableEnd))
                .orElse(null);
    }

    /// This ISR change was requested, and may still be applied.
    public void onChangeRequested(IsrChange change) {
        requestedChange = change;
        for (var member : change.inSync()) {
            var follower = progressOf(member.id());
            if (follower != null && !follower.isInSync()) follower.onAdditionRequested();
        }
    }

    /// Whether the follower has all committed records. It must also have deleted what is deleted here: otherwise
    /// those records would reappear when it leads.
    private boolean hasCaughtUp(ReplicaProgress follower, long logStart, long highWatermark) {
        return follower.logStart() >= logStart && follower.durableEnd() >= Math.max(highWatermark, epochStartOffset);
    }

    private boolean isAcceptable(ClusterImage image, ReplicaProgress follower) {
        return leadership.accepts(image, follower.node(), follower.brokerEpoch());
    }

    public static IsrMember member(ClusterImage image, int node) {
        return new IsrMember(node, image.node(node).map(known -> known.epoch()).orElse(-1L));
    }

    /// The controller refused the ISR change.
    public void onChangeRefused() {
        isRequestInFlight = false;
        for (var follower : followers) follower.onAdditionRefused();
    }

    /// The outcome of the ISR change is unknown. It may yet be applied, so the replicas to be added still count.
    /// It is requested again.
    public void onChangeOutcomeUnknown() {
        isRequestInFlight = false;
    }

    @Override
    public String toString() {
        return "leads from %d, epoch %d, %s".formatted(epochStartOffset, leadership.epoch(), List.of(followers));
    }
}
