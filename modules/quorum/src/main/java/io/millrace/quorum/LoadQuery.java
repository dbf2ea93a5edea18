package io.millrace.quorum;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/// Asks the nodes of the cluster what their replicas cost. Runs on the quorum loop.
final class LoadQuery {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final int self;
    private final Loop quorumLoop;
    private final PeerChannels peerChannels;
    private final BalanceContext.LoadMeter ownLoad;

    LoadQuery(int self, Loop quorumLoop, PeerChannels peerChannels, BalanceContext.LoadMeter ownLoad) {
        this.self = self;
        this.quorumLoop = quorumLoop;
        this.peerChannels = peerChannels;
        this.ownLoad = ownLoad;
    }

    /// The loads by node id. Fenced nodes are left out, and so are those that do not respond in time.
    Promise<Map<Integer, NodeLoad>> ask(ClusterImage image) {
        var promise = new Promise<Map<Integer, NodeLoad>>();
        var loads = new HashMap<Integer, NodeLoad>();
        var waiting = new TreeSet<>(image.nodes().stream()
                .filter(node -> !node.isFenced())
                .map(Node::id)
                .toList());
        Runnable complete = () -> {
            if (!promise.isDone()) promise.complete(loads);
        };
        quorumLoop.schedule(TIMEOUT.toNanos(), complete);
        for (int node : waiting.toArray(Integer[]::new)) {
            askNode(node).thenAccept(load -> {
                if (promise.isDone()) return;
                if (!load.equals(NodeLoad.UNKNOWN)) loads.put(node, load);
                waiting.remove(node);
                if (waiting.isEmpty()) complete.run();
            });
        }
        if (waiting.isEmpty()) complete.run();
        return promise;
    }

    private Promise<NodeLoad> askNode(int node) {
        if (node == self) {
            var own = new Promise<NodeLoad>();
            ownLoad.measure(quorumLoop, own::complete);
            return own;
        }
        return peerChannels
                .channelTo(node, PeerChannels.Purpose.LOADS)
                .send(PeerApi.NODE_LOAD, ByteBuffer.allocate(0), TIMEOUT)
                .map(result -> result instanceof RpcResult.Response(var _, var body)
                        ? NodeLoadCodec.decode(body)
                        : NodeLoad.UNKNOWN);
    }
}
