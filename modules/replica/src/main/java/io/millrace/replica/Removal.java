package io.millrace.replica;

import io.millrace.metadata.history.GuessedHistory;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.rpc.LeaderNotice.Answer;

/// A reason for a replica to give up records.
sealed interface Removal {

    /// The leader lacks the end of the log.
    record Truncation(Partition partition) implements Removal {}

    /// The leader has deleted all offsets of the log.
    record Restart(Partition partition) implements Removal {}

    /// This node is no replica in `image`.
    record Unassignment(Replica replica, int node, ClusterImage image) implements Removal {}

    /// The leader of a partition that has moved away has checked its own log.
    record Move(Answer answer) implements Removal {}

    /// Whether the records are set aside first, because they may have been acknowledged and exist nowhere else.
    default boolean keepsRecords() {
        return switch (this) {
            case Truncation(var partition) -> TruncationGuard.hasMissedComparison(partition);
            // the leader may have handed other records at these offsets to consumers, or to the object store
            case Restart(var partition) ->
                TruncationGuard.hasMissedComparison(partition)
                        && (!partition.config().consumers().isEmpty()
                                || partition.tiers().remote().hasRecords())
                        && partition.log().startOffset() < partition.logEndOffset();
            // its log was never compared, or the quorum has lost the assignment instead of moving the partition
            case Unassignment(var replica, int node, var image) ->
                (replica.state().verification().uncompared().contains(node)
                                && !image.wasDeleted(replica.id().topicId()))
                        || new GuessedHistory(image).mayHaveForgotten(replica.id(), replica.state());
            case Move(var answer) -> answer == Answer.DIFFERS;
        };
    }
}
