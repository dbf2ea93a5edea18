package io.millrace.quorum;

import io.millrace.metadata.image.Fork;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcResult;
import io.millrace.rpc.RpcResult.Failed;
import io.millrace.rpc.RpcResult.FailureKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;

/// Finds out whether the process of another node has ended, after a connection to it was lost. Runs on the quorum
/// loop.
///
/// A lost connection proves nothing, but a refused one does: no process listens at that port. While a process
/// ends, the operating system closes its sockets one after the other, and the listening one may be the last.
/// Until then new connections are accepted, and then lost. So the probe is repeated until the process responds,
/// the connection is refused, or the session of the node would have timed out anyway.
final class ProcessProbe {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);
    private static final long RETRY_DELAY_NS = 20_000_000;

    private final Loop quorumLoop;
    private final Clock clock;
    private final PeerChannels peerChannels;
    private final Duration sessionTimeout;
    private final IntConsumer endedListener;

    /// When each probe in progress gives up, by node.
    private final Map<Integer, Long> deadlinesNs = new HashMap<>();

    /// @param endedListener notified of each node whose process has ended
    ProcessProbe(
            Loop quorumLoop,
            Clock clock,
            PeerChannels peerChannels,
            Duration sessionTimeout,
            IntConsumer endedListener) {
        this.quorumLoop = quorumLoop;
        this.clock = clock;
        this.peerChannels = peerChannels;
        this.sessionTimeout = sessionTimeout;
        this.endedListener = endedListener;
    }

    /// Starts to probe a node. If that is in progress already, it continues for longer.
    void start(int node) {
        if (deadlinesNs.put(node, clock.monotonicNs() + sessionTimeout.toNanos()) == null) probe(node);
    }

    private void probe(int node) {
        connect(node).thenAccept(result -> {
            if (!(result instanceof Failed(var kind, var _))) {
                deadlinesNs.remove(node);
            } else if (kind == FailureKind.CONNECTION_REFUSED) {
                deadlinesNs.remove(node);
                endedListener.accept(node);
            } else {
                quorumLoop.schedule(RETRY_DELAY_NS, () -> retry(node));
            }
        });
    }

    /// Connects to a node, and sends a request whose response has no content.
    Promise<RpcResult> connect(int node) {
        var request = new QuorumMessages.FetchMetadataRequest(Long.MAX_VALUE, 0, Fork.NO_ID).encode();
        return peerChannels
                .channelTo(node, PeerChannels.Purpose.PROBES)
                .send(PeerApi.FETCH_METADATA, request, RESPONSE_TIMEOUT);
    }

    private void retry(int node) {
        var deadlineNs = deadlinesNs.get(node);
        if (deadlineNs == null) return;
        if (clock.monotonicNs() - deadlineNs < 0) probe(node);
        else deadlinesNs.remove(node);
    }

    /// Ends all probes.
    void close() {
        deadlinesNs.clear();
    }
}
