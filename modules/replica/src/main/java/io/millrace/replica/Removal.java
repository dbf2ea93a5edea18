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
                                || (TruncationGuard.hasMissedComparison(partition)
                                        && !partition.config().consumers().isEmpty()))
                        && partition.log().startOffset() < partition.logEndOffset();
            // after a skip, the quorum may have lost the assignment instead of moving the partition
            case Unassignment(var replica, var image) ->
                new GuessedHistory(image).mayHaveForgotten(replica.id(), replica.state());
            case Move(var answer, boolean hasMissedComparison) -> hasMissedComparison || answer == Answer.DIFFERS;
        };
    }
}
