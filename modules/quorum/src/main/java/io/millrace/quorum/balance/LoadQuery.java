package io.millrace.quorum.balance;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.quorum.image.ImageWorker;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/// Asks the nodes of the cluster what their replicas cost. Runs on the quorum loop.
public final class LoadQuery {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// Each response may have megabytes, which the loop has to read.
    private static final int MAX_ASKED_TOGETHER = 8;

    /// A node that has not responded after this time no longer holds up the others.
    private static final long TURN_NS = Duration.ofMillis(250).toNanos();

    private final int self;
    private final Loop quorumLoop;
    private final PeerChannels peerChannels;
    private final BalanceContext.LoadMeter ownLoad;
    private final ImageWorker worker;

    public LoadQuery(
            int self,
            Loop quorumLoop,
            PeerChannels peerChannels,
            BalanceContext.LoadMeter ownLoad,
            ImageWorker worker) {
        this.self = self;
        this.quorumLoop = quorumLoop;
        this.peerChannels = peerChannels;
        this.ownLoad = ownLoad;
        this.worker = worker;
    }

    /// The loads by node id. Fenced nodes are left out, and so are those that do not respond in time.
    public Promise<Map<Integer, NodeLoad>> ask(ClusterImage image) {
        var waiting = new ArrayDeque<>(image.nodes().stream()
                .filter(node -> !node.isFenced())
                .map(Node::id)
                .sorted()
                .map(node -> Map.entry(node, new Promise<NodeLoad>()))
                .toList());
        var all = List.copyOf(waiting);
        for (int i = 0; i < MAX_ASKED_TOGETHER; i++) askNext(waiting);
        return Promise.allOf(all.stream().map(Map.Entry::getValue).toList()).map(_ -> {
            var loads = new HashMap<Integer, NodeLoad>();
            for (var report : all) loads.put(report.getKey(), report.getValue().value());
            loads.values().removeIf(NodeLoad.UNKNOWN::equals);
            return loads;
        });
    }

    private void askNext(Queue<Map.Entry<Integer, Promise<NodeLoad>>> waiting) {
        var next = waiting.poll();
        if (next == null) return;
        var load = askNode(next.getKey());
        within(TIMEOUT.toNanos(), load).thenAccept(next.getValue()::complete);
        if (!waiting.isEmpty()) within(TURN_NS, load).thenAccept(_ -> askNext(waiting));
    }

    /// The load, or [NodeLoad#UNKNOWN] when the time is over.
    private Promise<NodeLoad> within(long timeoutNs, Promise<NodeLoad> load) {
        var result = new Promise<NodeLoad>();
        var timer = quorumLoop.schedule(timeoutNs, () -> result.complete(NodeLoad.UNKNOWN));
        load.thenAccept(reported -> {
            timer.cancel();
            if (!result.isDone()) result.complete(reported);
        });
        return result;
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
                .flatMap(result -> result instanceof RpcResult.Response(var _, var body)
                        ? worker.decode(body, NodeLoadCodec::decode)
                        : Promise.completed(NodeLoad.UNKNOWN));
    }
}
