package io.millrace.coordinator.sharestate;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// The commands of a [ShareStateMachine].
///
/// Commands with a `token` come from requests; exactly one reply with that token follows. The others come from the
/// host, from timers and from background tasks.
public sealed interface ShareCommand {

    /// A command about the state of one group in one partition.
    sealed interface Request extends ShareCommand {

        long token();

        SharePartition partition();
    }

    /// Creates a state, or replaces one with a lower epoch: resets the group's offsets. Answered by
    /// [ShareResponse.Done].
    ///
    /// @param epoch       a new state gets a larger one if a deleted state may have had this
    /// @param startOffset [ShareState#UNKNOWN_OFFSET] lets the first delivery decide
    record Initialize(long token, SharePartition partition, int epoch, long startOffset) implements Request {}

    /// Reads the state for the leader of the partition, and fences earlier leaders. Answered by
    /// [ShareResponse.Found].
    record Read(long token, SharePartition partition, int leaderEpoch) implements Request {}

    /// Reads the state without fencing. Answered by [ShareResponse.Found], also if there is none.
    record ReadSummary(long token, SharePartition partition) implements Request {}

    /// Changes the state. Answered by [ShareResponse.Done].
    ///
    /// @param startOffset   [ShareState#UNKNOWN_OFFSET] keeps the current one
    /// @param completeCount [ShareState#UNKNOWN_COUNT] keeps the current one
    /// @param batches       the changed ones, in any order
    record Write(
            long token,
            SharePartition partition,
            int epoch,
            int leaderEpoch,
            long startOffset,
            int completeCount,
            List<StateBatch> batches,
            Progress progress)
            implements Request {
        /// With Kafka's fields only.
        public Write(
                long token,
                SharePartition partition,
                int epoch,
                int leaderEpoch,
                long startOffset,
                int completeCount,
                List<StateBatch> batches) {
            this(token, partition, epoch, leaderEpoch, startOffset, completeCount, batches, Progress.NONE);
        }
    }

    /// Deletes the state, if there is one. Answered by [ShareResponse.Done].
    record Delete(long token, SharePartition partition) implements Request {}

    /// Answered by [ShareResponse.Done] if the group could get so many further states here.
    record CheckCapacity(long token, String group, int states) implements ShareCommand {}

    /// The metadata has deleted a topic or view: its states are deleted.
    record TopicDeleted(Uuid topicId) implements ShareCommand {}

    /// The log has been replayed: starts the timer.
    record Loaded() implements ShareCommand {}

    /// Looks for deleted topics and records that are not needed any more.
    record CheckLog() implements ShareCommand {}

    /// The result of an [InspectLogTask].
    ///
    /// @param endOffset     of the log
    /// @param deletedTopics those of the asked ones that do not exist
    record LogInspected(long endOffset, Set<Uuid> deletedTopics) implements ShareCommand {}

    /// Writes the next snapshots, so that the log before them can be deleted.
    record WriteSnapshots(Pruning pruning) implements ShareCommand {}

    /// The result of a [DeleteRecordsTask]: the records are deleted, or the disk failed, and it is tried again
    /// later.
    record LogPruned(Pruning pruning) implements ShareCommand {}

    /// The progress of replacing old records by snapshots.
    ///
    /// @param endOffset   the records before it can be deleted when all snapshots are written
    /// @param recordCount [ShareStateMachine#recordCount] at the beginning
    /// @param partitions  those that had a state at the beginning
    /// @param nextIndex   of the next one to write
    record Pruning(long endOffset, long recordCount, List<SharePartition> partitions, int nextIndex) {

        Pruning withNextIndex(int index) {
            return new Pruning(endOffset, recordCount, partitions, index);
        }
    }
}
