package io.millrace.broker.activity;

import io.millrace.replica.PerShard;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.request.activity.ClientActivity;
import io.millrace.request.activity.ClientTable;
import io.millrace.wire.PrivateTag;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// Records the requests of clients in the [ClientTable] of their event loop, without a lock or a look at the
/// clock. Other nodes, and clients that have not logged in yet, are not recorded.
public final class ClientRecorder {

    /// Of a node; each loop has an equal share.
    private static final int MAX_CLIENTS = 4_096;

    private static final byte GROUP_KEY = 0;

    private final PerShard<ClientTable> tables;

    public ClientRecorder(Shards shards) {
        tables = new PerShard<>(
                shards, _ -> new ClientTable(MAX_CLIENTS / shards.all().size()));
    }

    /// Records a request. Returns what records its response; null if the sender is not recorded.
    public @Nullable RecordedRequest onRequest(RequestContext context, ApiMessage request, int bytes, long nowNs) {
        if (ConnectionState.isNode(context.connection())) return null;
        var state = context.connectionState();
        if (request instanceof ApiVersionsRequestData versions) {
            if (!versions.clientSoftwareName().isEmpty())
                state.client().setSoftware(versions.clientSoftwareName(), versions.clientSoftwareVersion());
            return null;
        }
        if (state.awaitsLogin()) return null;
        var client = state.client()
                .activity(table(context.shard()), context.connection(), state.principal(), context.clientId(), nowNs);
        if (client == null) return null;
        client.onRequest(nowNs);
        // counting records makes nobody a reader
        if (request instanceof FetchRequestData && PrivateTag.SCAN.isIn(request)) return null;
        if (request instanceof ProduceRequestData) client.onProduce(bytes, nowNs);
        else if (request instanceof FetchRequestData fetch) state.client().onFetch(fetch.maxWaitMs(), nowNs);
        else if (request instanceof ShareFetchRequestData fetch) state.client().onFetch(fetch.maxWaitMs(), nowNs);
        else if (request instanceof OffsetCommitRequestData commit)
            state.client().onCommit(hashOfOffsets(commit), nowNs);
        else if (request instanceof TxnOffsetCommitRequestData) client.onCommit(nowNs);
        if (request instanceof ProduceRequestData produce && produce.transactionalId() != null)
            client.onTransactionalIdUsed(produce.transactionalId());
        if (request instanceof FetchRequestData fetch) recordOffsets(context, fetch, client);
        return new RecordedRequest(context, client, groupOf(request));
    }

    private static void recordOffsets(RequestContext context, FetchRequestData fetch, ClientActivity client) {
        for (var topic : fetch.topics()) {
            var id = topic.topicId();
            if (id.equals(Uuid.ZERO_UUID)) {
                var named = context.image().readableTopic(topic.topic());
                if (named.isEmpty()) continue;
                id = named.get().id();
            }
            for (var partition : topic.partitions())
                client.onFetchFrom(
                        id,
                        partition.partition(),
                        partition.fetchOffset(),
                        context.connectionState().client());
        }
    }

    ClientTable table(Shard shard) {
        return tables.of(shard);
    }

    /// Does not depend on the order of the partitions, and changes if offsets only advance.
    private static long hashOfOffsets(OffsetCommitRequestData commit) {
        long hash = 0;
        for (var topic : commit.topics()) {
            long ofTopic = Objects.hash(topic.name(), topic.topicId());
            for (var partition : topic.partitions())
                hash += ((ofTopic + partition.partitionIndex()) << Integer.SIZE) + partition.committedOffset();
        }
        return hash;
    }

    /// The group in which the sender wants to take part, or empty. A switch over the types would
    /// generate a class at the first request.
    private static String groupOf(ApiMessage request) {
        if (request instanceof HeartbeatRequestData heartbeat) return heartbeat.groupId();
        if (request instanceof ConsumerGroupHeartbeatRequestData heartbeat) return heartbeat.groupId();
        if (request instanceof ShareGroupHeartbeatRequestData heartbeat) return heartbeat.groupId();
        if (request instanceof StreamsGroupHeartbeatRequestData heartbeat) return heartbeat.groupId();
        if (request instanceof JoinGroupRequestData join) return join.groupId();
        if (request instanceof OffsetCommitRequestData commit) return commit.groupId();
        if (request instanceof TxnOffsetCommitRequestData commit) return commit.groupId();
        if (request instanceof FindCoordinatorRequestData find && find.keyType() == GROUP_KEY)
            return find.coordinatorKeys().size() == 1 ? find.coordinatorKeys().getFirst() : find.key();
        return "";
    }
}
