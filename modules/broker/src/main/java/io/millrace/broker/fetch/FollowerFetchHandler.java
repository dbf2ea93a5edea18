package io.millrace.broker.fetch;

import io.millrace.broker.fetch.ReplicaFetchSession.Outcome;
import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.read.ReadResult;
import io.millrace.request.ColdReads;
import io.millrace.request.RequestContext;
import io.millrace.rpc.RpcCaller;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.DurableOffsetsMessage;
import io.millrace.rpc.replication.ProducerSnapshotField;
import io.millrace.rpc.replication.PurgePointField;
import io.millrace.rpc.replication.SegmentAgeField;
import io.millrace.wire.ZeroCopyRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Handles the replication requests of other nodes: their fetches from partitions that this node leads, and their
/// reports of the offsets that they have synced to disk.
///
/// There is one [ReplicaFetchSession] per connection.
final class FollowerFetchHandler {

    /// The session id in responses. Any value but 0, which means no session.
    private static final int SESSION_ID = 1;

    private static final ByteBuffer EMPTY_BUFFER = ByteBuffer.allocate(0);

    private final Shards shards;
    private final ColdReads coldReads;
    private final int maxBytes;

    /// The sessions. Each is only accessed on the loop of its connection.
    private final Map<Connection, ReplicaFetchSession> sessions = new ConcurrentHashMap<>();

    /// @param maxBytes maximum bytes of records in one response
    FollowerFetchHandler(Shards shards, ColdReads coldReads, int maxBytes) {
        this.shards = shards;
        this.coldReads = coldReads;
        this.maxBytes = maxBytes;
    }

    Promise<FetchResponseData> handle(RequestContext context, FetchRequestData request) {
        var session = sessionOf(context, request);
        if (!session.update(request)) {
            return Promise.completed(new FetchResponseData()
                    .setErrorCode(context.countError(Errors.INVALID_FETCH_SESSION_EPOCH)
                            .code()));
        }
        int limit = Math.clamp(request.maxBytes(), 1, maxBytes);
        return session.fetch(request.maxWaitMs(), limit).map(outcomes -> response(context, outcomes));
    }

    private ReplicaFetchSession sessionOf(RequestContext context, FetchRequestData request) {
        int node = request.replicaState().replicaId();
        long brokerEpoch = request.replicaState().replicaEpoch();
        var connection = context.connection();
        var existing = sessions.get(connection);
        if (existing != null && existing.node() == node && existing.brokerEpoch() == brokerEpoch) return existing;
        var session = new ReplicaFetchSession(shards, context.shard(), coldReads, node, brokerEpoch);
        if (sessions.put(connection, session) == null) {
            context.connectionState().addCleanup(() -> {
                var removed = sessions.remove(connection);
                if (removed != null) removed.onClosed();
            });
        }
        if (existing != null) existing.onClosed();
        return session;
    }

    private static FetchResponseData response(RequestContext context, List<Outcome> outcomes) {
        var topics = new ArrayList<FetchableTopicResponse>();
        for (var outcome : outcomes) {
            var id = outcome.partition().id();
            if (topics.isEmpty() || !topics.getLast().topicId().equals(id.topicId())) {
                topics.add(new FetchableTopicResponse().setTopicId(id.topicId()));
            }
            topics.getLast().partitions().add(partitionData(context, outcome).setPartitionIndex(id.index()));
        }
        return new FetchResponseData().setSessionId(SESSION_ID).setResponses(topics);
    }

    private static PartitionData partitionData(RequestContext context, Outcome outcome) {
        var response = new PartitionData().setAbortedTransactions(null).setRecords(MemoryRecords.EMPTY);
        return switch (outcome.result()) {
            case ReadResult.Records(
                    var slice,
                    long highWatermark,
                    var _,
                    long start,
                    var _,
                    var purgePoint,
                    var age) -> {
                PurgePointField.add(response, purgePoint);
                if (age != null) SegmentAgeField.add(response, age);
                if (slice != null) {
                    response.setRecords(new ZeroCopyRecords(slice.fileSlice().remainingBytes(), slice.fileSlice()));
                }
                yield response.setHighWatermark(highWatermark).setLogStartOffset(start);
            }
            case ReadResult.Diverged(var common, long highWatermark, long start) ->
                response.setHighWatermark(highWatermark)
                        .setLogStartOffset(start)
                        .setDivergingEpoch(
                                new EpochEndOffset().setEpoch(common.epoch()).setEndOffset(common.endOffset()));
            case ReadResult.Refused(var code, long highWatermark, long start, var producers) -> {
                if (producers != null) ProducerSnapshotField.add(response, producers);
                if (code != FollowerPartition.DORMANT.code()) context.countError(code);
                yield response.setErrorCode(code.code())
                        .setHighWatermark(highWatermark)
                        .setLogStartOffset(start);
            }
        };
    }

    /// Applies a follower's report of the offsets that it has synced to disk. Ignored unless the follower has
    /// fetched over the same connection before.
    Promise<ByteBuffer> handleDurableOffsets(RpcCaller caller, ByteBuffer body) {
        var session = sessions.get(caller.connection());
        if (session == null) return Promise.completed(EMPTY_BUFFER);
        var byShard = new LinkedHashMap<Shard, List<DurableOffset>>();
        for (var durableOffset : DurableOffsetsMessage.decode(body)) {
            var owner = shards.owner(
                    durableOffset.partition().topicId(),
                    durableOffset.partition().index());
            byShard.computeIfAbsent(owner, _ -> new ArrayList<>()).add(durableOffset);
        }
        var current = shards.ofLoop(caller.connection().loop());
        byShard.forEach((owner, durableOffsets) -> {
            if (owner == current) applyDurableOffsets(owner, session, durableOffsets);
            else Shards.execute(owner, () -> applyDurableOffsets(owner, session, durableOffsets));
        });
        return Promise.completed(EMPTY_BUFFER);
    }

    /// Runs on the loop that owns these partitions.
    private static void applyDurableOffsets(
            Shard owner, ReplicaFetchSession session, List<DurableOffset> durableOffsets) {
        for (var durableOffset : durableOffsets) {
            var partition = owner.partitionIfOpen(
                    durableOffset.partition().topicId(),
                    durableOffset.partition().index());
            if (partition != null) partition.onReplicaDurable(session.node(), session.brokerEpoch(), durableOffset);
        }
    }
}
