package io.millrace.replica;

import io.millrace.metadata.history.GuessedHistory;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.rpc.replication.LeaderNotice.Answer;

/// A reason for a replica to give up records.
sealed interface Removal {

    /// The leader lacks the end of the log.
    record Truncation(Partition partition) implements Removal {}

    /// The leader has deleted all offsets of the log.
    record Restart(Partition partition) implements Removal {}

    /// This node is no replica in `image`.
    record Unassignment(Replica replica, ClusterImage image) implements Removal {}

    /// The leader of a partition that has moved away has checked its own log.
    ///
    /// @param hasMissedComparison whether a leader was elected without this replica, and without proof
    record Move(Answer answer, boolean hasMissedComparison) implements Removal {}

    /// Whether the records are set aside first, because they may have been acknowledged and exist nowhere else.
    default boolean keepsRecords() {
        return switch (this) {
            case Truncation(var partition) -> TruncationGuard.hasMissedComparison(partition);
            // the leader may have handed other records at these offsets to consumers, or to the object store
            case Restart(var partition) ->
                (partition.tiers().mayHaveOtherRecordsThanStore()
                                || ((TruncationGuard.hasMissedComparison(partition) || isSuperseded(partition))
                                        && !partition.config().consumers().isEmpty()))
                        && partition.log().startOffset() < partition.logEndOffset();
            // after a skip, the quorum may have lost the assignment instead of moving the partition
            case Unassignment(var replica, var image) ->
                new GuessedHistory(image).mayHaveForgotten(replica.id(), replica.state())
                        || hasGivenUpRecords(replica, image);
            case Move(var answer, boolean hasMissedComparison) -> hasMissedComparison || answer == Answer.DIFFERS;
        };
    }

    private static boolean isSuperseded(Partition partition) {
        return !partition.state().isVerified(partition.leadership().nodeId())
                && partition.state().supersedes(partition.role().lastEpoch());
    }

    /// Whether records were given up, and this replica has not been in sync since.
    private static boolean hasGivenUpRecords(Replica replica, ClusterImage image) {
        var now = image.partition(replica.id()).orElse(null);
        if (now == null || replica.logEndOffset() == 0 || TruncationGuard.isMirror(image, replica)) return false;
        var before = replica.state();
        int node = switch (replica) {
            case Partition partition -> partition.leadership().nodeId();
            case DormantReplica dormant -> dormant.leadership().nodeId();
        };
        return now.supersedes(replica.tiers().epochOf(replica.logEndOffset() - 1))
                && (!before.isVerified(node) || now.supersedes(before.leaderEpoch()));
    }
}
