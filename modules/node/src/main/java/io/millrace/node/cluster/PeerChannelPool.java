package io.millrace.node.cluster;

import io.millrace.net.Loop;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Several channels to each other node, for requests that must not delay each other: the responses of a channel
/// arrive in the order of its requests. So a request gets a channel on which nothing waits.
///
/// Any thread may use it. The lock is held for a few comparisons only, because event loops take it too.
public final class PeerChannelPool {

    /// To one node. If something waits on all of them, a request gets the one with the fewest others.
    private static final int MAX_CHANNELS = 32;

    /// Opens another channel to a node, on an event loop.
    @FunctionalInterface
    public interface Opener {
        RpcChannel open(int node, Loop loop);
    }

    private static final class PooledChannel {

        private final RpcChannel channel;

        /// Requests without a response.
        private int pending;

        PooledChannel(RpcChannel channel) {
            this.channel = channel;
        }
    }

    private final Opener opener;
    private final List<Loop> loops;

    /// By node, in the order in which they were opened. Guarded by `this`.
    private final Map<Integer, List<PooledChannel>> channels = new HashMap<>();

    /// @param loops the channels are spread over them
    public PeerChannelPool(Opener opener, List<Loop> loops) {
        this.opener = opener;
        this.loops = loops;
    }

    /// See [RpcChannel#sendFromAnyThread].
    public CompletableFuture<RpcResult> send(int node, PeerApi api, ByteBuffer body, Duration timeout) {
        var taken = take(node);
        return taken.channel.sendFromAnyThread(api, body, timeout).whenComplete((_, _) -> giveBack(taken));
    }

    /// The first idle channel, so that the others can be closed by the node when they are not needed for long.
    private synchronized PooledChannel take(int node) {
        var all = channels.computeIfAbsent(node, _ -> new ArrayList<>());
        PooledChannel best = null;
        for (var each : all) if (best == null || each.pending < best.pending) best = each;
        if (best == null || (best.pending > 0 && all.size() < MAX_CHANNELS)) {
            best = new PooledChannel(opener.open(node, loops.get(all.size() % loops.size())));
            all.add(best);
        }
        best.pending++;
        return best;
    }

    private synchronized void giveBack(PooledChannel taken) {
        taken.pending--;
    }
}
