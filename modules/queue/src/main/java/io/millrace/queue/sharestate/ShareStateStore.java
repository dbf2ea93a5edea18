package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.RecordLock;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/// The stored state of share groups, at the share coordinator of each partition, which may be another node.
///
/// Each promise completes on the loop of the caller's shard. A state that was written is committed in
/// `__share_group_state`.
public interface ShareStateStore {

    /// The result of [#read].
    sealed interface ReadResult {

        record Found(ShareState state) implements ReadResult {}

        /// @param code the coordinator's error; retriable ones as Kafka's clients define them
        record Refused(Errors code) implements ReadResult {}
    }

    /// A result of [#summaries].
    sealed interface SummaryResult {

        /// @param startOffset   [ShareState#UNKNOWN_OFFSET] also if the group has no state
        /// @param leaderEpoch   see [ShareState#leaderEpoch]
        /// @param completeCount see [ShareState#completeCount]
        /// @param progress      without its finished records
        /// @param epoch         see [ShareState#epoch]
        /// @param lastLock      see [ShareState#lastLock]
        record Found(
                long startOffset, int leaderEpoch, int completeCount, Progress progress, int epoch, RecordLock lastLock)
                implements SummaryResult {
            /// Of a group that has skipped nothing.
            public Found(long startOffset, int leaderEpoch, int completeCount) {
                this(startOffset, leaderEpoch, completeCount, Progress.NONE, 0, RecordLock.NONE);
            }

            /// Whether records may still exist that are older than the group, and that it never got.
            public boolean hasSkipped() {
                return progress.skippedEnd() > 0;
            }
        }

        record Refused(Errors code) implements SummaryResult {}
    }

    /// A change of the state by the leader of the partition.
    ///
    /// @param epoch         that of the state that the leader has read
    /// @param completeCount see [ShareState#completeCount]
    /// @param batches       those that have changed; they replace what was there
    /// @param progress      its finished records are added to those that were there
    record Change(
            int epoch,
            int leaderEpoch,
            long startOffset,
            int completeCount,
            List<StateBatch> batches,
            Progress progress) {
        /// With Kafka's fields only.
        public Change(int epoch, int leaderEpoch, long startOffset, int completeCount, List<StateBatch> batches) {
            this(epoch, leaderEpoch, startOffset, completeCount, batches, Progress.NONE);
        }
    }

    /// Reads the state for the leader of the partition. From then on, earlier leaders cannot write any more. A group
    /// without a state gets one with [ShareState#UNKNOWN_OFFSET].
    Promise<ReadResult> read(Shard caller, SharePartition partition, int leaderEpoch);

    /// Creates a state that begins at `startOffset`, unless there is one.
    Promise<Errors> create(Shard caller, SharePartition partition, long startOffset);

    /// Writes a change; `NONE` when it is committed. `FENCED_STATE_EPOCH` or `FENCED_LEADER_EPOCH` when the writer must
    /// read the state again, or has lost the partition.
    Promise<Errors> write(Shard caller, SharePartition partition, Change change);

    /// Reads the progress of groups, for administrators. Unlike [#read], it fences nobody. Returns a result for each
    /// partition.
    Promise<Map<SharePartition, SummaryResult>> summaries(Shard caller, Collection<SharePartition> partitions);

    /// Asks the leader of the partition whether the stored state has reached the end of the log; false without an
    /// answer. The leader also finishes the next offsets that have no record for the group.
    Promise<Boolean> hasFinished(Shard caller, SharePartition partition);

    /// Reads the whole state in the epoch of its last leader, so it fences nobody.
    default Promise<ReadResult> inspect(Shard caller, SharePartition partition) {
        return summaries(caller, List.of(partition)).flatMap(results -> {
            if (!(results.get(partition) instanceof SummaryResult.Found found))
                return Promise.completed(new ReadResult.Refused(Errors.COORDINATOR_NOT_AVAILABLE));
            return found.startOffset() == ShareState.UNKNOWN_OFFSET
                    ? Promise.completed(new ReadResult.Found(
                            ShareState.initial(found.epoch(), found.leaderEpoch(), found.startOffset())))
                    : read(caller, partition, found.leaderEpoch());
        });
    }

    /// Sets the start offset of a group without members, and forgets the state of all records.
    Promise<Errors> reset(Shard caller, SharePartition partition, long startOffset);

    /// Deletes the state. Deleting it again does no harm.
    Promise<Errors> delete(Shard caller, SharePartition partition);
}
