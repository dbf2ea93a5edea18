package io.millrace.node.http;

import io.millrace.broker.InProcessConnection;
import io.millrace.client.Call;
import io.millrace.client.UnansweredException;
import io.millrace.link.bridge.runtime.RabbitBridges;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.access.Operation;
import io.millrace.net.FrameHandler;
import io.millrace.net.Loop;
import io.millrace.node.cluster.ClusterPeers;
import io.millrace.node.cluster.ResponseWait;
import io.millrace.rpc.BrokerClient;
import io.millrace.rpc.BrokerClient.Outcome;
import io.millrace.rpc.KafkaFrames;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Sends Kafka requests with the rights of this node, for one purpose. There is one connection to each other node,
/// on which nothing else waits.
final class NodeSession implements RabbitBridges.Session {

    private static final int SIZE_BYTES = Integer.BYTES;

    private final int nodeId;
    private final String purpose;
    private final String listener;
    private final FrameHandler handler;
    private final ClusterPeers peers;
    private final Loop loop;

    /// By node. Belongs to the loop.
    private final Map<Integer, BrokerClient> clients = new HashMap<>();

    /// To this node. Replaced after a failure, which may have closed it, by the thread that finds out.
    private volatile InProcessConnection connection;

    /// @param purpose names the connections, for example in the log
    /// @param listener responses name only the nodes that have it; may be empty if no request asks for nodes
    /// @param handler handles the requests for this node
    NodeSession(int nodeId, String purpose, String listener, FrameHandler handler, ClusterPeers peers, Loop loop) {
        this.nodeId = nodeId;
        this.purpose = purpose;
        this.listener = listener;
        this.peers = peers;
        this.loop = loop;
        this.handler = handler;
        this.connection = connect(handler, loop, listener);
    }

    private static InProcessConnection connect(FrameHandler handler, Loop loop, String listener) {
        var local = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return InProcessConnection.open(handler, loop, new InProcessConnection.Client(local, "", listener));
    }

    private synchronized void replace(InProcessConnection failed) {
        if (connection != failed) return;
        failed.close();
        connection = connect(handler, loop, listener);
    }

    @Override
    public int nodeId() {
        return nodeId;
    }

    @Override
    public String user() {
        return "Node:" + nodeId;
    }

    @Override
    public InetAddress address() {
        return connection.remoteAddress().getAddress();
    }

    @Override
    public boolean allows(Operation operation, String topic) {
        return true;
    }

    @Override
    public ClusterImage image() {
        return peers.quorum().image();
    }

    @Override
    public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout)
            throws UnansweredException, InterruptedException {
        try {
            var response = node == nodeId
                    ? sendHere(call.api(), (short) call.version(), call.request())
                    : sendTo(node, call.api(), (short) call.version(), call.request(), timeout);
            return call.responseType().cast(new ResponseWait(nodeId, this::image).await(node, response, timeout));
        } catch (ExecutionException e) {
            throw new UnansweredException("node %d: %s"
                    .formatted(node, Objects.requireNonNull(e.getCause()).getMessage()));
        }
    }

    private CompletableFuture<ApiMessage> sendHere(ApiKeys api, short version, ApiMessage request) {
        var frame = KafkaFrames.encodeRequest(api, version, purpose, request)
                .position(SIZE_BYTES)
                .slice();
        var used = connection;
        return used.send(frame)
                .whenComplete((_, failure) -> {
                    if (failure != null) replace(used);
                })
                .thenApply(response -> KafkaFrames.decodeResponse(api, version, response));
    }

    private CompletableFuture<ApiMessage> sendTo(
            int node, ApiKeys api, short version, ApiMessage request, Duration timeout) {
        var response = new CompletableFuture<ApiMessage>();
        try {
            loop.execute(() -> clients.computeIfAbsent(node, id -> peers.brokerClient(id, loop, purpose))
                    .send(api, version, request, timeout)
                    .thenAccept(outcome -> {
                        switch (outcome) {
                            case Outcome.Response(var message) -> response.complete(message);
                            case Outcome.NoResponse(var reason) ->
                                response.completeExceptionally(new UnansweredException(reason));
                        }
                    }));
        } catch (RejectedExecutionException e) {
            response.completeExceptionally(e); // this node is stopping
        }
        return response;
    }

    @Override
    public void close() {
        connection.close();
        loop.execute(() -> clients.values().forEach(BrokerClient::close));
    }
}
