package io.millrace.node.http;

import io.millrace.client.UnansweredException;
import io.millrace.http.schemas.SchemaAppends;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.node.cluster.ClusterPeers;
import io.millrace.node.cluster.PeerChannels;
import io.millrace.node.cluster.ResponseWait;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.TransactionVerifier;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerHandler;
import io.millrace.rpc.RpcCaller;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Appends batches to partitions whose logs end where the sender has read to, on any node
/// ([PeerApi#CONDITIONAL_APPEND]).
///
/// The request has the version of its format, the topic id, the partition, the offset, the timeout in ms, and the
/// batch. The response is an error code of Kafka.
public final class ConditionalAppends implements SchemaAppends, PeerHandler {

    private static final String PURPOSE = "schemas";
    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 1 + 2 * Long.BYTES + Integer.BYTES + Long.BYTES + Integer.BYTES;

    private final int nodeId;
    private final Shards shards;
    private final PeerChannels channels;
    private final ResponseWait responseWait;

    public ConditionalAppends(int nodeId, Shards shards, ClusterPeers peers, Loop loop) {
        this.nodeId = nodeId;
        this.shards = shards;
        channels = new PeerChannels(peers, loop, PURPOSE);
        responseWait = new ResponseWait(nodeId, peers.quorum()::image);
    }

    @Override
    public Errors append(int leader, Uuid topic, long logEnd, ByteBuffer batch, Duration timeout)
            throws UnansweredException, InterruptedException {
        var request = ByteBuffer.allocate(HEADER_BYTES + batch.remaining())
                .put(VERSION)
                .putLong(topic.getMostSignificantBits())
                .putLong(topic.getLeastSignificantBits())
                .putInt(0)
                .putLong(logEnd)
                .putInt((int) timeout.toMillis())
                .put(batch)
                .flip();
        try {
            if (leader == nodeId) return append(request).get();
            var responseTimeout = timeout.multipliedBy(2);
            var response = channels.to(leader).sendFromAnyThread(PeerApi.CONDITIONAL_APPEND, request, responseTimeout);
            var result = responseWait.await(leader, response, responseTimeout);
            return switch (result) {
                case RpcResult.Response answered ->
                    Errors.forCode(answered.body().getShort());
                case RpcResult.Failed failed ->
                    throw new UnansweredException("node %d: %s".formatted(leader, failed.reason()));
            };
        } catch (ExecutionException e) {
            throw new IllegalStateException("the append to node %d failed".formatted(leader), e);
        }
    }

    @Override
    public Promise<ByteBuffer> handle(RpcCaller caller, ByteBuffer body) {
        var promise = new Promise<ByteBuffer>();
        var callerLoop = caller.connection().loop();
        var copy = ByteBuffer.allocate(body.remaining()).put(body).flip();
        var _ = append(copy)
                .thenAccept(code -> callerLoop.execute(() -> promise.complete(
                        ByteBuffer.allocate(Short.BYTES).putShort(code.code()).flip())));
        return promise;
    }

    /// Appends to a partition that this node leads. Completes when the batch is committed, or refused.
    private CompletableFuture<Errors> append(ByteBuffer request) {
        byte version = request.get();
        if (version != VERSION) return CompletableFuture.completedFuture(Errors.UNSUPPORTED_VERSION);
        var topic = new Uuid(request.getLong(), request.getLong());
        int partition = request.getInt();
        long logEnd = request.getLong();
        var options = new AppendOptions((short) -1, request.getInt(), TransactionVerifier.NONE, logEnd);
        var code = new CompletableFuture<Errors>();
        var owner = shards.owner(topic, partition);
        boolean isQueued = Shards.execute(
                owner,
                () -> owner.find(topic, partition).thenAccept(found -> {
                    switch (found) {
                        case Shard.LookupResult.Unavailable(var refusal) -> code.complete(refusal);
                        case Shard.LookupResult.Local(var local) ->
                            local.append(request.slice(), options, () -> {})
                                    .thenAccept(result -> code.complete(codeOf(result)));
                    }
                }));
        if (!isQueued) code.complete(Errors.NOT_LEADER_OR_FOLLOWER); // this node is stopping
        return code;
    }

    private static Errors codeOf(AppendResult result) {
        return switch (result) {
            case AppendResult.Appended _ -> Errors.NONE;
            case AppendResult.Refused refused -> refused.code();
        };
    }
}
