package io.millrace.coordinator.sharestate;

import io.millrace.coordinator.sharestate.ShareCommand.CheckCapacity;
import io.millrace.coordinator.sharestate.ShareCommand.CheckLog;
import io.millrace.coordinator.sharestate.ShareCommand.Delete;
import io.millrace.coordinator.sharestate.ShareCommand.Initialize;
import io.millrace.coordinator.sharestate.ShareCommand.Loaded;
import io.millrace.coordinator.sharestate.ShareCommand.LogInspected;
import io.millrace.coordinator.sharestate.ShareCommand.LogPruned;
import io.millrace.coordinator.sharestate.ShareCommand.Read;
import io.millrace.coordinator.sharestate.ShareCommand.ReadSummary;
import io.millrace.coordinator.sharestate.ShareCommand.TopicDeleted;
import io.millrace.coordinator.sharestate.ShareCommand.Write;
import io.millrace.coordinator.sharestate.ShareCommand.WriteSnapshots;
import io.millrace.coordinator.sharestate.ShareRecord.Deleted;
import io.millrace.coordinator.sharestate.ShareRecord.Pruned;
import io.millrace.coordinator.sharestate.ShareRecord.Snapshot;
import io.millrace.coordinator.sharestate.ShareRecord.Update;
import io.millrace.coordinator.sharestate.ShareResponse.Done;
import io.millrace.coordinator.sharestate.ShareResponse.Found;
import io.millrace.coordinator.sharestate.ShareResponse.Refused;
import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.StateMachine;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/// The share coordinator of one shard (one partition of `__share_group_state`): stores how far share groups are in
/// their partitions.
///
/// Only the newest leader of a partition can change a state, and only while the group's offsets are not reset.
/// What it has written is never taken back ([ShareState#after]).
///
/// Memory is bounded by [ShareCoordinatorConfig] and the heap. The log is kept short by [LogPruningRules].
public final class ShareStateMachine implements StateMachine<ShareCommand, ShareRecord, ShareResponse> {

    /// 2026-01-01, so that seconds since then are valid epochs for 68 years.
    private static final long FIRST_EPOCH_MS = 1_767_225_600_000L;

    private static final ShareState MISSING = ShareState.initial(0, 0, ShareState.UNKNOWN_OFFSET);

    /// @param updates    the number of updates since the last snapshot
    /// @param snapshotAt [#recordCount] before the last snapshot
    record StoredState(ShareState state, int snapshotEpoch, int updates, long createdMs, long snapshotAt) {}

    /// The heap of a state without its group id and batches.
    private static final int STATE_BYTES = 280;

    /// The name in a [RecordLock]. Locks last for seconds, so they do not count in the budget.
    private static final long HOLDER_BYTES = 64;

    /// Groups stall if they cannot store batches, so these may take this many times the budget.
    private static final int BATCH_BUDGET_FACTOR = 4;

    private final ShareCoordinatorConfig config;
    private final MemoryAccount shared;
    private final long maxBytes;
    private final long maxBatches;
    private final Map<SharePartition, StoredState> states = new LinkedHashMap<>();

    // Written on the loop of the shard, and read by the threads that collect metrics or admit state.
    private volatile int batchCount;
    private volatile long usedBytes;

    /// The largest epoch of a deleted state.
    private int deletedEpoch = -1;

    /// The number of durable records that were applied, also during replay.
    private long recordCount;

    /// What [#recordCount] was when the first record was written that is still needed.
    private long prunedCount;

    /// Without a budget for the heap.
    public ShareStateMachine(ShareCoordinatorConfig config) {
        this(config, Long.MAX_VALUE, MemoryAccount.UNLIMITED);
    }

    /// @param heapBytes this shard's part of the heap, from which its budget follows
    public ShareStateMachine(ShareCoordinatorConfig config, long heapBytes, MemoryAccount shared) {
        this.shared = shared;
        this.config = config;
        this.maxBytes = ClientState.SHARE_STATES.budgetBytes(heapBytes);
        this.maxBatches = Math.min(config.maxBatches(), maxBytes / ShareState.BATCH_BYTES * BATCH_BUDGET_FACTOR);
    }

    @Override
    public Decision<ShareCommand, ShareRecord, ShareResponse> decide(ShareCommand command, long nowMs) {
        return switch (command) {
            case Initialize initialize -> initialize(initialize, nowMs);
            case Read read -> read(read, nowMs);
            case ReadSummary summary -> {
                var current = states.get(summary.partition());
                yield Decision.reply(summary.token(), new Found(current == null ? MISSING : current.state()));
            }
            case Write write -> write(write, nowMs);
            case Delete(long token, var partition) ->
                states.containsKey(partition)
                        ? changeTo(new Deleted(partition), token, new Done())
                        : Decision.reply(token, new Done());
            case CheckCapacity(long token, var group, int count) ->
                hasCapacity(group, count) ? Decision.reply(token, new Done()) : refuse(token, Errors.POLICY_VIOLATION);
            case TopicDeleted deleted -> LogPruningRules.deleteStates(states, deleted);
            case Loaded _ -> new Decision<>(List.of(), List.of(LogPruningRules.nextCheck(config)));
            case CheckLog _ -> LogPruningRules.inspect(states);
            case LogInspected inspected ->
                LogPruningRules.decide(states, inspected, recordCount, prunedCount, nowMs, config);
            case WriteSnapshots(var pruning) -> LogPruningRules.writeSnapshots(states, pruning, nowMs);
            case LogPruned(var pruning) ->
                new Decision<>(List.of(new Pruned(pruning.recordCount())), List.of(LogPruningRules.nextCheck(config)));
        };
    }

    /// An initialization that arrives again succeeds if the state has not changed since, and has the requested epoch.
    /// A state that was new may have a larger one: then the answer is `FENCED_STATE_EPOCH`.
    private Decision<ShareCommand, ShareRecord, ShareResponse> initialize(Initialize initialize, long nowMs) {
        var partition = initialize.partition();
        if (partition.partition() < 0 || initialize.epoch() < 0 || initialize.startOffset() < ShareState.UNKNOWN_OFFSET)
            return refuse(initialize.token(), Errors.INVALID_REQUEST);
        var stored = states.get(partition);
        int leaderEpoch = stored == null ? 0 : stored.state().leaderEpoch();
        int epoch = stored == null ? Math.max(initialize.epoch(), unusedEpoch(nowMs)) : initialize.epoch();
        var initial = ShareState.initial(epoch, leaderEpoch, initialize.startOffset());
        if (stored == null) {
            return !hasCapacity(partition.group(), 1)
                    ? refuse(initialize.token(), Errors.POLICY_VIOLATION)
                    : changeTo(new Snapshot(partition, 0, initial, nowMs, nowMs), initialize.token(), new Done());
        }
        if (stored.state().equals(initial)) return Decision.reply(initialize.token(), new Done());
        if (stored.state().epoch() >= initialize.epoch()) return refuse(initialize.token(), Errors.FENCED_STATE_EPOCH);
        var snapshot = new Snapshot(partition, stored.snapshotEpoch() + 1, initial, stored.createdMs(), nowMs);
        return changeTo(snapshot, initialize.token(), new Done());
    }

    /// The last state may exceed the budget.
    private boolean hasCapacity(String group, int count) {
        return (long) states.size() + count <= config.maxStates()
                && usedBytes + (count - 1) * stateBytes(group) < maxBytes
                && usedPercent() < 100;
    }

    private static long stateBytes(String group) {
        return STATE_BYTES + (long) Character.BYTES * group.length();
    }

    /// An epoch that no deleted state had: the leader of a partition may still have one in memory, and would write
    /// it. When the log has lost a deletion because it was pruned, the clock is ahead of that state's epoch.
    private int unusedEpoch(long nowMs) {
        long seconds = (nowMs - FIRST_EPOCH_MS) / 1_000;
        return Math.clamp(Math.max(deletedEpoch + 1L, seconds), 0, Integer.MAX_VALUE);
    }

    /// A new leader's epoch is stored before it gets the state. So no earlier leader can change what it has read.
    private Decision<ShareCommand, ShareRecord, ShareResponse> read(Read read, long nowMs) {
        var stored = states.get(read.partition());
        if (stored == null || read.leaderEpoch() < 0) return refuse(read.token(), Errors.INVALID_REQUEST);
        var state = stored.state();
        if (read.leaderEpoch() < state.leaderEpoch()) return refuse(read.token(), Errors.FENCED_LEADER_EPOCH);
        if (read.leaderEpoch() == state.leaderEpoch()) return Decision.reply(read.token(), new Found(state));
        var update = new Update(
                read.partition(),
                stored.snapshotEpoch(),
                read.leaderEpoch(),
                ShareState.UNKNOWN_OFFSET,
                ShareState.UNKNOWN_COUNT,
                List.of(),
                state.progress().withoutFinished());
        return changeTo(snapshotIfDue(stored, update, nowMs), read.token(), new Found(after(state, update)));
    }

    private Decision<ShareCommand, ShareRecord, ShareResponse> write(Write write, long nowMs) {
        var stored = states.get(write.partition());
        if (stored == null || write.leaderEpoch() < 0 || write.epoch() < 0)
            return refuse(write.token(), Errors.INVALID_REQUEST);
        if (write.leaderEpoch() < stored.state().leaderEpoch())
            return refuse(write.token(), Errors.FENCED_LEADER_EPOCH);
        if (write.epoch() != stored.state().epoch()) return refuse(write.token(), Errors.FENCED_STATE_EPOCH);
        var update = new Update(
                write.partition(),
                stored.snapshotEpoch(),
                write.leaderEpoch(),
                write.startOffset(),
                write.completeCount(),
                write.batches(),
                write.progress());
        if (exceedsMemory(stored.state(), update)) return refuse(write.token(), Errors.COORDINATOR_NOT_AVAILABLE);
        return changeTo(snapshotIfDue(stored, update, nowMs), write.token(), new Done());
    }

    /// Changes that need no more memory are always possible: groups must be able to make progress. Each change
    /// adds at most two batches, which mostly makes it unnecessary to merge the batches here.
    private boolean exceedsMemory(ShareState current, Update update) {
        if (batchCount + 2L * ShareState.size(update.batches(), update.progress()) <= maxBatches) return false;
        int added = after(current, update).size() - current.size();
        return added > 0 && batchCount + added > maxBatches;
    }

    private static ShareState after(ShareState current, Update update) {
        return current.after(
                update.leaderEpoch(),
                update.startOffset(),
                update.completeCount(),
                update.batches(),
                update.progress());
    }

    /// The record that makes this change: the update, or a snapshot of the state after it.
    private ShareRecord snapshotIfDue(StoredState stored, Update update, long nowMs) {
        if (stored.updates() < config.updatesPerSnapshot()) return update;
        var newState = after(stored.state(), update);
        return new Snapshot(update.partition(), stored.snapshotEpoch() + 1, newState, stored.createdMs(), nowMs);
    }

    /// Updates without a state are ignored. They are at the beginning of a log that was pruned on this node only
    /// partly; a snapshot or a deletion follows them.
    @Override
    public void apply(ShareRecord record) {
        switch (record) {
            case Snapshot(var partition, int snapshotEpoch, var state, long createdMs, var _) ->
                replace(partition, new StoredState(state, snapshotEpoch, 0, createdMs, recordCount++));
            case Update update -> {
                recordCount++;
                var stored = states.get(update.partition());
                if (stored == null) return;
                replace(
                        update.partition(),
                        new StoredState(
                                after(stored.state(), update),
                                stored.snapshotEpoch(),
                                stored.updates() + 1,
                                stored.createdMs(),
                                stored.snapshotAt()));
            }
            case Deleted(var partition) -> {
                recordCount++;
                var removed = states.remove(partition);
                if (removed == null) return;
                count(partition, -1, -removed.state().size());
                deletedEpoch = Math.max(deletedEpoch, removed.state().epoch());
            }
            case Pruned(long count) -> prunedCount = count;
        }
    }

    private void replace(SharePartition partition, StoredState after) {
        var before = states.put(partition, after);
        if (before == null) count(partition, 1, after.state().size());
        else count(partition, 0, after.state().size() - before.state().size());
    }

    private void count(SharePartition partition, int addedStates, int addedBatches) {
        int batches = batchCount + addedBatches;
        batchCount = batches;
        long withBatches = usedBytes + (long) addedBatches * ShareState.BATCH_BYTES;
        usedBytes = withBatches + addedStates * stateBytes(partition.group());
    }

    /// Tells whether any group has a state in a deleted topic.
    public Predicate<TopicDeleted> concerningDeletions() {
        var ids = states.keySet().stream().map(SharePartition::topicId).collect(Collectors.toSet());
        return deleted -> ids.contains(deleted.topicId());
    }

    /// From 100 on, new states are refused. Any thread.
    public long usedPercent() {
        return shared.usedPercent(ClientState.SHARE_STATES, usedBytes * 100 / maxBytes);
    }

    /// The heap of the states, if every batch is locked by another holder. Any thread.
    public long usedBytes() {
        return usedBytes + batchCount * HOLDER_BYTES;
    }

    /// The number of states.
    public int size() {
        return states.size();
    }

    private static Decision<ShareCommand, ShareRecord, ShareResponse> changeTo(
            ShareRecord record, long token, ShareResponse response) {
        return new Decision<>(List.of(record), List.of(new Effect.Reply<>(token, response)));
    }

    private static Decision<ShareCommand, ShareRecord, ShareResponse> refuse(long token, Errors code) {
        return Decision.reply(token, new Refused(code));
    }
}
