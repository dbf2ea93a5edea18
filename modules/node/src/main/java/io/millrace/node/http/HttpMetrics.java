package io.millrace.node.http;

import io.millrace.http.rest.RestApi;
import io.millrace.http.rest.metrics.NodeMetrics;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.node.cluster.ClusterPeers;
import io.millrace.node.cluster.PeerChannels;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerHandler;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads what other nodes have measured ([PeerApi#SAMPLED_METRICS]). Any thread may use it.
public final class HttpMetrics implements NodeMetrics {

    private static final Logger LOG = LoggerFactory.getLogger(HttpMetrics.class);

    private static final String PURPOSE = "http metrics";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final PeerChannels channels;

    HttpMetrics(ClusterPeers peers, Loop loop) {
        channels = new PeerChannels(peers, loop, PURPOSE);
    }

    @Override
    public Optional<ByteBuffer> read(int node, ByteBuffer request) throws InterruptedException {
        try {
            var result = channels.to(node)
                    .sendFromAnyThread(PeerApi.SAMPLED_METRICS, request, TIMEOUT)
                    .get();
            return switch (result) {
                case RpcResult.Response response -> Optional.of(response.body()).filter(ByteBuffer::hasRemaining);
                case RpcResult.Failed _ -> Optional.empty();
            };
        } catch (ExecutionException e) {
            throw new IllegalStateException("node %d could not be asked for its metrics".formatted(node), e);
        }
    }

    /// Handles the requests of other nodes.
    public static PeerHandler handler(RestApi api) {
        return (caller, body) -> {
            var promise = new Promise<ByteBuffer>();
            var loop = caller.connection().loop();
            var request = ByteBuffer.allocate(body.remaining()).put(body).flip();
            api.readMetrics(request, response -> {
                try {
                    loop.execute(() -> promise.complete(response));
                } catch (RejectedExecutionException e) {
                    LOG.debug("this node stopped before it could send its metrics", e);
                }
            });
            return promise;
        };
    }
}
