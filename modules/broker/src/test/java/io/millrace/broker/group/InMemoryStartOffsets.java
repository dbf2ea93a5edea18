package io.millrace.broker.group;

import io.millrace.broker.group.api.BusyWorkers;
import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.RecordLock;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.replica.Shard;
import io.millrace.request.ManualClock;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/// The start offsets of share groups in memory, for administrators.
public final class InMemoryStartOffsets implements ShareStateStore {

    public final Map<SharePartition, Long> starts = new HashMap<>();
    private final Map<SharePartition, Long> skippedEnds = new HashMap<>();
    /// The error for every request; `NONE` to handle them.
    public Errors refusal = Errors.NONE;

    /// These states have no locks.
    public BusyWorkers workers(GroupCommandRouter groups) {
        return new BusyWorkers(groups, this, new ManualClock());
    }

    @Override
    public Promise<ReadResult> read(Shard caller, SharePartition partition, int leaderEpoch) {
        throw new UnsupportedOperationException("only for leaders of partitions");
    }

    @Override
    public Promise<Errors> create(Shard caller, SharePartition partition, long startOffset) {
        if (refusal == Errors.NONE) starts.putIfAbsent(partition, startOffset);
        return Promise.completed(refusal);
    }

    @Override
    public Promise<Errors> write(Shard caller, SharePartition partition, Change change) {
        if (refusal == Errors.NONE) skippedEnds.put(partition, change.progress().skippedEnd());
        return Promise.completed(refusal);
    }

    @Override
    public Promise<Map<SharePartition, SummaryResult>> summaries(Shard caller, Collection<SharePartition> partitions) {
        var results = new HashMap<SharePartition, SummaryResult>();
        for (var partition : partitions)
            results.put(
                    partition,
                    refusal == Errors.NONE
                            ? new SummaryResult.Found(
                                    starts.getOrDefault(partition, -1L),
                                    6,
                                    3,
                                    new Progress(OffsetSet.EMPTY, skippedEnds.getOrDefault(partition, 0L)),
                                    0,
                                    RecordLock.NONE)
                            : new SummaryResult.Refused(refusal));
        return Promise.completed(results);
    }

    @Override
    public Promise<Errors> reset(Shard caller, SharePartition partition, long startOffset) {
        if (refusal == Errors.NONE) starts.put(partition, startOffset);
        return Promise.completed(refusal);
    }

    @Override
    public Promise<Errors> delete(Shard caller, SharePartition partition) {
        throw new UnsupportedOperationException("the group coordinator deletes");
    }

    @Override
    public Promise<Boolean> hasFinished(Shard caller, SharePartition partition) {
        return Promise.completed(false);
    }
}
