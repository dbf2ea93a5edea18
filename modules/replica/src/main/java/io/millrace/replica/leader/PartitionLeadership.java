package io.millrace.replica.leader;

import io.millrace.log.directory.LogRequest.EarlierRecords;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.context.ShardContext;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The leader, leader epoch and ISR of a partition in this node's metadata image. Decides which requests this node
/// may serve.
///
/// @param nodeId    this node
/// @param minInSync how many replicas must be in sync to accept an append with `acks=all`, and for the high
///                  watermark to advance
public record PartitionLeadership(int nodeId, PartitionState state, int minInSync) {

    /// Reads the state of a partition from `image`. If the image names this node as leader but still holds the
    /// registration of its previous incarnation, the partition counts as leaderless until this process is
    /// registered: the restart may have lost records that followers already have.
    public static PartitionLeadership of(ShardContext context, ClusterImage image, Topic topic, int index) {
        int nodeId = context.nodeId();
        var state = topic.partitions().get(index);
        boolean isStale = state.leader() == nodeId && isOfEarlierIncarnation(context, image);
        return new PartitionLeadership(
                nodeId, isStale ? withoutLeader(state) : state, MinInSyncReplicas.of(image, topic.name(), state));
    }

    private static boolean isOfEarlierIncarnation(ShardContext context, ClusterImage image) {
        return image.node(context.nodeId())
                .filter(node -> !node.incarnation().equals(context.incarnation()))
                .isPresent();
    }

    private static PartitionState withoutLeader(PartitionState state) {
        return new PartitionState(
                state.replicas(),
                state.inSync(),
                state.eligibleLeaders(),
                PartitionState.NO_LEADER,
                state.leaderEpoch(),
                state.partitionEpoch(),
                state.move(),
                state.verification());
    }

    /// Whether the partition has only one replica, and stays on its node.
    public boolean isSingleReplica() {
        return state.replicas().size() == 1 && !isUnconfirmed();
    }

    /// See [PartitionState#isUnconfirmed].
    public boolean isUnconfirmed() {
        return state.isUnconfirmed();
    }

    public boolean isLocalReplica() {
        return state.replicas().contains(nodeId);
    }

    public boolean isLocalLeader() {
        return state.leader() == nodeId;
    }

    public int epoch() {
        return state.leaderEpoch();
    }

    public boolean isOfEpoch(int leaderEpoch) {
        return leaderEpoch == epoch();
    }

    public boolean hasEnoughInSync() {
        return state.inSync().size() >= minInSync;
    }

    /// Whether the controller would add a follower to the ISR: its node may join, and is still in the broker epoch
    /// in which it caught up.
    public boolean accepts(ClusterImage image, int follower, long brokerEpoch) {
        return image.node(follower)
                .filter(node -> node.epoch() == brokerEpoch
                        && node.mayJoinIsr(MinInSyncReplicas.isMetBy(image, state.inSync(), minInSync)))
                .isPresent();
    }

    /// Whether this node is in the ISR or among the eligible leader replicas. Then it has all committed records,
    /// as far as the cluster knows.
    public boolean isInSyncOrEligible() {
        return state.inSync().contains(nodeId) || state.eligibleLeaders().contains(nodeId);
    }

    /// Whether this replica has records already. They are expected if the cluster relies on them, and other
    /// replicas could restore them. In the first leader epoch there may be no log yet.
    public EarlierRecords earlierRecords() {
        if (!isInSyncOrEligible()) return EarlierRecords.UNNEEDED;
        boolean isNew = epoch() == 0 || state.partitionEpoch() == 0;
        return !isNew && state.replicas().size() > 1 ? EarlierRecords.EXPECTED : EarlierRecords.POSSIBLE;
    }

    /// NONE when this node leads the partition in `leaderEpoch` (-1: any), else the error for the response
    /// (KIP-320).
    public Errors checkLeaderEpoch(int leaderEpoch) {
        return isLocalLeader() ? checkEpoch(leaderEpoch) : Errors.NOT_LEADER_OR_FOLLOWER;
    }

    /// Compares the epoch only: the partition may be led by another node.
    public Errors checkEpoch(int leaderEpoch) {
        if (leaderEpoch >= 0 && leaderEpoch < epoch()) return Errors.FENCED_LEADER_EPOCH;
        if (leaderEpoch > epoch()) return Errors.UNKNOWN_LEADER_EPOCH;
        return Errors.NONE;
    }

    /// Why an append is refused; null when it is not.
    ///
    /// @param acks -1 requires that enough replicas are in sync
    public @Nullable Refused appendRefusal(short acks) {
        if (!isLocalLeader()) return new Refused(Errors.NOT_LEADER_OR_FOLLOWER, "another node leads this partition");
        int inSync = state.inSync().size();
        if (acks != -1 || inSync >= minInSync) return null;
        return new Refused(
                Errors.NOT_ENOUGH_REPLICAS,
                "%d replicas are in sync, at least %d must be".formatted(inSync, minInSync));
    }
}
