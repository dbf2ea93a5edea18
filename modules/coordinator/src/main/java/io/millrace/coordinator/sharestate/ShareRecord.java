package io.millrace.coordinator.sharestate;

import io.millrace.model.statemachine.Ephemeral;
import java.util.List;

/// The state changes of a [ShareStateMachine]. Durable ones correspond to Kafka's records in
/// `__share_group_state`.
public sealed interface ShareRecord {

    /// A whole state, which replaces the previous one.
    ///
    /// @param snapshotEpoch counts the snapshots of this state
    /// @param createdMs     when the state was created
    /// @param writtenMs     when this record was decided
    record Snapshot(SharePartition partition, int snapshotEpoch, ShareState state, long createdMs, long writtenMs)
            implements ShareRecord {

        /// The same record as if it had been decided at another time.
        public Snapshot withWriteTime(long timeMs) {
            return new Snapshot(partition, snapshotEpoch, state, createdMs + timeMs - writtenMs, timeMs);
        }
    }

    /// A change of a state.
    ///
    /// @param snapshotEpoch that of the last snapshot
    /// @param startOffset   [ShareState#UNKNOWN_OFFSET] if unchanged
    /// @param completeCount [ShareState#UNKNOWN_COUNT] if unchanged
    /// @param batches       the changed ones, in any order
    record Update(
            SharePartition partition,
            int snapshotEpoch,
            int leaderEpoch,
            long startOffset,
            int completeCount,
            List<StateBatch> batches,
            Progress progress)
            implements ShareRecord {
        /// With Kafka's fields only.
        public Update(
                SharePartition partition,
                int snapshotEpoch,
                int leaderEpoch,
                long startOffset,
                int completeCount,
                List<StateBatch> batches) {
            this(partition, snapshotEpoch, leaderEpoch, startOffset, completeCount, batches, Progress.NONE);
        }
    }

    /// The state was deleted.
    record Deleted(SharePartition partition) implements ShareRecord {}

    /// The log was pruned; see [ShareCommand.Pruning#recordCount].
    record Pruned(long recordCount) implements ShareRecord, Ephemeral {}
}
