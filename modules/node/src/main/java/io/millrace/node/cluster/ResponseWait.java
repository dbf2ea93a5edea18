package io.millrace.node.cluster;

import io.millrace.client.UnansweredException;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Waits for the response of a node. Gives up when the controller finds that the node has stopped: the connection to
/// it may not tell that, for example when its machine has lost the power.
///
/// @param self  the id of this node, which can always respond to itself
/// @param image the newest metadata
public record ResponseWait(int self, Supplier<ClusterImage> image) {

    private static final long CHECK_INTERVAL_NS = Duration.ofSeconds(1).toNanos();

    /// @throws UnansweredException when there is no response in time, or the node has stopped
    /// @throws ExecutionException  when the request has failed
    public <T> T await(int node, CompletableFuture<T> response, Duration timeout)
            throws UnansweredException, ExecutionException, InterruptedException {
        for (long leftNs = timeout.toNanos(); leftNs > 0; leftNs -= CHECK_INTERVAL_NS) {
            try {
                return response.get(Math.min(leftNs, CHECK_INTERVAL_NS), TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                if (hasStopped(node)) throw new UnansweredException("node %d has stopped".formatted(node));
            }
        }
        throw new UnansweredException("no response of node %d within %d s".formatted(node, timeout.toSeconds()));
    }

    private boolean hasStopped(int node) {
        return node != self && image.get().node(node).map(Node::isFenced).orElse(true);
    }
}
