package io.millrace.coordinator.sharestate;

import io.millrace.coordinator.sharestate.ShareCommand.CheckLog;
import io.millrace.coordinator.sharestate.ShareCommand.LogInspected;
import io.millrace.coordinator.sharestate.ShareCommand.Pruning;
import io.millrace.coordinator.sharestate.ShareCommand.TopicDeleted;
import io.millrace.coordinator.sharestate.ShareCommand.WriteSnapshots;
import io.millrace.coordinator.sharestate.ShareRecord.Deleted;
import io.millrace.coordinator.sharestate.ShareRecord.Snapshot;
import io.millrace.coordinator.sharestate.ShareStateMachine.StoredState;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.Effect.RunTask;
import io.millrace.model.statemachine.Effect.SetTimer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/// Keeps the log of a [ShareStateMachine] short, so that it is replayed quickly.
///
/// `__share_group_state` cannot be compacted, because updates depend on each other. Instead, once the log has many
/// more records than there are states, each state gets a new snapshot, a few at a time. When all are committed,
/// the records before them are deleted. The states of deleted topics are deleted here too.
final class LogPruningRules {

    /// The log has at least this many old records per state when it is pruned, so snapshots are a small part of
    /// all records.
    private static final int RECORDS_PER_STATE = 4;

    private static final int SNAPSHOTS_PER_STEP = 200;
    private static final int BATCHES_PER_STEP = 10_000;
    private static final int DELETIONS_PER_CHECK = 1_000;
    private static final String TIMER_KEY = "check the log";

    /// The topic of a younger state may be missing in the metadata of this node because that is not up to date.
    private static final long MIN_AGE_TO_DELETE_MS = 10 * 60 * 1_000L;

    private LogPruningRules() {}

    static SetTimer<ShareCommand, ShareResponse> nextCheck(ShareCoordinatorConfig config) {
        return new SetTimer<>(TIMER_KEY, config.checkEveryMs(), new CheckLog());
    }

    /// Frees the budget at once, whatever the age of the states. A coordinator that has missed the deletion finds
    /// the states in a later check.
    static Decision<ShareCommand, ShareRecord, ShareResponse> deleteStates(
            Map<SharePartition, StoredState> states, TopicDeleted deleted) {
        var deletions = states.keySet().stream()
                .filter(partition -> partition.topicId().equals(deleted.topicId()))
                .limit(DELETIONS_PER_CHECK)
                .<ShareRecord>map(Deleted::new)
                .toList();
        if (deletions.size() < DELETIONS_PER_CHECK) return new Decision<>(deletions, List.of());
        return new Decision<>(deletions, List.of(new SetTimer<>("delete " + deleted.topicId(), 0, deleted)));
    }

    static Decision<ShareCommand, ShareRecord, ShareResponse> inspect(Map<SharePartition, StoredState> states) {
        var topics = new LinkedHashSet<>(
                states.keySet().stream().map(SharePartition::topicId).toList());
        return new Decision<>(List.of(), List.of(new RunTask<>(new InspectLogTask(topics))));
    }

    /// Deletes the states of deleted topics, and begins to write snapshots if that is worth it.
    static Decision<ShareCommand, ShareRecord, ShareResponse> decide(
            Map<SharePartition, StoredState> states,
            LogInspected inspected,
            long recordCount,
            long prunedCount,
            long nowMs,
            ShareCoordinatorConfig config) {
        var deletions = new ArrayList<ShareRecord>();
        for (var entry : states.entrySet()) {
            if (inspected.deletedTopics().contains(entry.getKey().topicId())
                    && nowMs - entry.getValue().createdMs() >= MIN_AGE_TO_DELETE_MS
                    && deletions.size() < DELETIONS_PER_CHECK) deletions.add(new Deleted(entry.getKey()));
        }
        long old = recordCount - prunedCount;
        boolean isLong = old >= config.recordsToPrune() && old >= (long) RECORDS_PER_STATE * states.size();
        if (!isLong) return new Decision<>(List.copyOf(deletions), List.of(nextCheck(config)));
        var pruning = new Pruning(inspected.endOffset(), recordCount, List.copyOf(states.keySet()), 0);
        return new Decision<>(
                List.copyOf(deletions), List.of(new SetTimer<>(TIMER_KEY, 0, new WriteSnapshots(pruning))));
    }

    /// Writes the next snapshots. States that have got one since the beginning are skipped.
    static Decision<ShareCommand, ShareRecord, ShareResponse> writeSnapshots(
            Map<SharePartition, StoredState> states, Pruning pruning, long nowMs) {
        var snapshots = new ArrayList<ShareRecord>();
        int batches = 0;
        int next = pruning.nextIndex();
        var partitions = pruning.partitions();
        while (next < partitions.size() && snapshots.size() < SNAPSHOTS_PER_STEP && batches < BATCHES_PER_STEP) {
            var partition = partitions.get(next++);
            var stored = states.get(partition);
            if (stored == null || stored.snapshotAt() >= pruning.recordCount()) continue;
            batches += stored.state().size();
            snapshots.add(
                    new Snapshot(partition, stored.snapshotEpoch() + 1, stored.state(), stored.createdMs(), nowMs));
        }
        Effect<ShareCommand, ShareResponse> effect = next < partitions.size()
                ? new SetTimer<>(TIMER_KEY, 0, new WriteSnapshots(pruning.withNextIndex(next)))
                : new RunTask<>(new DeleteRecordsTask(pruning));
        return new Decision<>(List.copyOf(snapshots), List.of(effect));
    }
}
