package io.millrace.queue.delivery;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.replica.Shard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/// The stored states of share groups in memory. Reads and writes complete at once, unless a test holds them.
final class InMemoryShareStates implements ShareStateStore {

    private record Held(Promise<Errors> promise, Runnable write) {}

    private final Map<SharePartition, ShareState> states = new HashMap<>();
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private final ArrayDeque<Runnable> heldReads = new ArrayDeque<>();

    /// All writes, in their order.
    final List<Change> changes = new ArrayList<>();

    /// Whether writes wait for [#complete].
    boolean isHolding;

    /// Whether reads wait for [#completeReads].
    boolean isHoldingReads;

    /// Stands for the leaders of partitions.
    Function<SharePartition, Promise<Boolean>> leaders = _ -> Promise.completed(false);

    /// The result of further requests.
    Errors refusal = Errors.NONE;

    @Override
    public Promise<ReadResult> read(Shard caller, SharePartition partition, int leaderEpoch) {
        if (refusal != Errors.NONE) return Promise.completed(new ReadResult.Refused(refusal));
        if (!isHoldingReads) return Promise.completed(read(partition, leaderEpoch));
        var promise = new Promise<ReadResult>();
        heldReads.add(() -> promise.complete(read(partition, leaderEpoch)));
        return promise;
    }

    /// Completes the reads that were held, and holds no further ones.
    void completeReads() {
        isHoldingReads = false;
        while (!heldReads.isEmpty()) heldReads.remove().run();
    }

    private ReadResult read(SharePartition partition, int leaderEpoch) {
        var state = stateOf(partition);
        var read = new ShareState(
                state.epoch(),
                leaderEpoch,
                state.startOffset(),
                state.completeCount(),
                state.batches(),
                state.progress());
        states.put(partition, read);
        return new ReadResult.Found(read);
    }

    ShareState stateOf(SharePartition partition) {
        return states.getOrDefault(partition, new ShareState(0, 0, ShareState.UNKNOWN_OFFSET, 0, List.of()));
    }

    @Override
    public Promise<Errors> create(Shard caller, SharePartition partition, long startOffset) {
        states.putIfAbsent(partition, ShareState.initial(0, 0, startOffset));
        return Promise.completed(Errors.NONE);
    }

    @Override
    public Promise<Errors> write(Shard caller, SharePartition partition, Change change) {
        if (refusal != Errors.NONE) return Promise.completed(refusal);
        var state = stateOf(partition);
        if (change.epoch() != state.epoch()) return Promise.completed(Errors.FENCED_STATE_EPOCH);
        if (change.leaderEpoch() < state.leaderEpoch()) return Promise.completed(Errors.FENCED_LEADER_EPOCH);
        var promise = new Promise<Errors>();
        held.add(new Held(promise, () -> apply(partition, change)));
        if (!isHolding) complete();
        return promise;
    }

    /// Completes the writes that were held.
    void complete() {
        while (!held.isEmpty()) {
            var next = held.poll();
            next.write().run();
            next.promise().complete(Errors.NONE);
        }
    }

    private void apply(SharePartition partition, Change change) {
        changes.add(change);
        states.put(
                partition,
                stateOf(partition)
                        .after(
                                change.leaderEpoch(),
                                change.startOffset(),
                                change.completeCount(),
                                change.batches(),
                                change.progress()));
    }

    @Override
    public Promise<Map<SharePartition, SummaryResult>> summaries(Shard caller, Collection<SharePartition> partitions) {
        var summaries = new HashMap<SharePartition, SummaryResult>();
        for (var partition : partitions) {
            var state = stateOf(partition);
            summaries.put(
                    partition,
                    new SummaryResult.Found(
                            state.startOffset(),
                            state.leaderEpoch(),
                            state.completeCount(),
                            state.progress().withoutFinished(),
                            state.epoch(),
                            state.lastLock()));
        }
        return Promise.completed(summaries);
    }

    @Override
    public Promise<Boolean> hasFinished(Shard caller, SharePartition partition) {
        return leaders.apply(partition);
    }

    @Override
    public Promise<Errors> reset(Shard caller, SharePartition partition, long startOffset) {
        int epoch = stateOf(partition).epoch() + 1;
        states.put(partition, new ShareState(epoch, 0, startOffset, 0, List.of()));
        return Promise.completed(Errors.NONE);
    }

    @Override
    public Promise<Errors> delete(Shard caller, SharePartition partition) {
        states.remove(partition);
        return Promise.completed(Errors.NONE);
    }
}
