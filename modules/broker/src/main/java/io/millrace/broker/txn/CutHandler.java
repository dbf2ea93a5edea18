package io.millrace.broker.txn;

import io.millrace.broker.group.GroupCoordinator;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Partition;
import io.millrace.replica.Replica;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.RequestContext;
import io.millrace.tiering.cut.CutCodec;
import io.millrace.tiering.cut.CutRequest;
import io.millrace.tiering.cut.CutSample;
import io.millrace.wire.operation.Reply;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;

/// Takes a step of the consistent cut for a backup ([CutOperation]).
public final class CutHandler {

    private final Shards shards;
    private final TransactionCoordinator transactions;
    private final GroupCoordinator groups;

    public CutHandler(Shards shards, TransactionCoordinator transactions, GroupCoordinator groups) {
        this.shards = shards;
        this.transactions = transactions;
        this.groups = groups;
    }

    public Promise<Reply<ByteBuffer>> answer(RequestContext context, CutRequest step) {
        var caller = context.shard();
        Promise<byte[]> answer = switch (step) {
            case CutRequest.Hold(long id) ->
                transactions.holdCommits(caller, id).map(CutCodec::encode);
            case CutRequest.Sample sample -> sampleAll(caller, sample).map(CutCodec::encode);
            case CutRequest.Release(long id) ->
                transactions.releaseCommits(caller, id).map(CutCodec::encode);
        };
        return answer.map(bytes -> Reply.of(ByteBuffer.wrap(bytes)));
    }

    private Promise<CutSample> sampleAll(Shard caller, CutRequest.Sample request) {
        return Promise.allOf(
                        shards.all(),
                        shard -> shards.call(
                                shard, caller, _ -> Promise.completed(sample(shard, request)), () -> CutSample.NONE))
                .map(CutSample::union);
    }

    /// Runs on the loop of `shard`.
    private CutSample sample(Shard shard, CutRequest.Sample request) {
        var partitions = new LinkedHashMap<PartitionId, CutSample.OfPartition>();
        var delayLogs = new TreeMap<Integer, OffsetRange>();
        for (var partition : shard.replicas()) {
            if (!partition.hasAllCommittedRecords()) continue;
            if (partition instanceof Partition open) {
                open.tiers().onSettled(request.settledEnds().getOrDefault(partition.id(), 0L));
                open.deletions().input().onSettled(request.settledStarts().getOrDefault(partition.id(), 0L));
            }
            if (partition.tiers().mayBeTiered()) partitions.put(partition.id(), sample(partition));
            else if (partition.topic().equals(TopicNameRules.DELAYED_RECORDS))
                delayLogs.put(
                        partition.id().index(),
                        new OffsetRange(
                                Math.min(partition.logStartOffset(), partition.highWatermark()),
                                partition.highWatermark()));
        }
        var coordinators = groups.loadedOn(shard);
        var committers = new TreeMap<String, List<Long>>();
        coordinators.values().forEach(coordinator -> coordinator.forEachTransactionalGroup(committers::put));
        return new CutSample(partitions, delayLogs, List.copyOf(coordinators.keySet()), committers);
    }

    private static CutSample.OfPartition sample(Replica replica) {
        var state = replica.tiers().backupState();
        return new CutSample.OfPartition(
                replica.tiers().isCopying(), state.plainEnd(), state.position(), state.producers(), state.delivery());
    }
}
