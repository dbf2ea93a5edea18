package io.millrace.node.recovery;

import io.millrace.config.HostPort;
import io.millrace.metadata.image.Node;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcChannelFactory;
import io.millrace.rpc.RpcResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out that a recovery has replaced the quorum of this node, and makes the node follow. So former voters
/// that come back do not go on as a cluster of their own, even as a majority. Runs on the control loop.
///
/// It asks all other nodes at the start, while there is no quorum, and when a node of another cluster has tried to
/// connect; otherwise the fenced nodes. It connects as a node without a cluster, because nodes of another
/// generation refuse any other.
public final class GenerationWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GenerationWatch.class);

    private static final long INTERVAL_NS = Duration.ofSeconds(2).toNanos();

    /// A machine that does not respond delays the start of this node by at most so long.
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final RecoveryParticipant participant;
    private final PeerAddresses addresses;
    private final RpcChannelFactory channelFactory;
    private final Loop loop;
    private final Map<HostPort, RpcChannel> channels = new LinkedHashMap<>();
    private final Set<Generation> rivals = new LinkedHashSet<>();
    private final CompletableFuture<Void> firstCheck = new CompletableFuture<>();
    private final QuorumOutage outage;

    /// Whether a node of another cluster has tried to connect since the last check.
    private boolean isSuspicious;

    /// Set by the thread that stops the node.
    private volatile boolean isClosed;

    /// @param channelFactory opens channels as a node without a cluster
    public GenerationWatch(
            RecoveryParticipant participant, PeerAddresses addresses, RpcChannelFactory channelFactory, Loop loop) {
        this.participant = participant;
        this.addresses = addresses;
        this.channelFactory = channelFactory;
        this.loop = loop;
        this.outage = new QuorumOutage(participant.files().dataDir());
    }

    /// Begins to ask. Thread-safe.
    public void start() {
        loop.execute(this::check);
    }

    /// Returns when no other node that responds is of a later generation. Called before this node serves clients.
    public void awaitFirstCheck() throws StartupException, InterruptedException {
        try {
            firstCheck.get();
        } catch (ExecutionException e) {
            throw new StartupException("the metadata quorum of this node has been replaced: " + e.getCause(), e);
        }
    }

    /// A node of another cluster or generation has tried to connect. It is not authenticated, so this only makes
    /// the known nodes be asked sooner, once between two checks. Thread-safe.
    public void onRefusedNode() {
        loop.execute(() -> {
            if (isSuspicious || isClosed) return;
            isSuspicious = true;
            askAll(addressesOf(_ -> true)).thenAccept(this::followLatest);
        });
    }

    private void check() {
        if (isClosed) return;
        boolean hasQuorum = participant.hasQuorum() || addresses.others().isEmpty();
        if (hasQuorum) outage.end();
        else if (!participant.files().hasChanged()) outage.onCheck(voters()).ifPresent(LOG::warn);
        var image = participant.quorum().image();
        boolean asksAll = !firstCheck.isDone() || !hasQuorum || isSuspicious;
        isSuspicious = false;
        var asked = addressesOf(
                id -> asksAll || image.node(id).filter(Node::isActive).isEmpty());
        closeChannelsExcept(asked);
        askAll(asked).thenAccept(results -> {
            for (int node : addresses.others()) {
                int index = addresses.addressOf(node).map(asked::indexOf).orElse(-1);
                if (index >= 0) outage.onResult(node, results.get(index));
            }
            if (!followLatest(results)) firstCheck.complete(null);
            loop.schedule(INTERVAL_NS, this::check);
        });
    }

    /// A node that has started without a quorum may know no voters: then any other node may be one.
    private List<Integer> voters() {
        var quorum = participant.quorum();
        var voters = quorum.peers().votersOfOwnLog();
        if (voters.isEmpty()) voters = quorum.image().properties().voters();
        return voters.isEmpty() ? addresses.others() : voters;
    }

    private List<HostPort> addressesOf(Predicate<Integer> nodes) {
        return addresses.others().stream()
                .filter(nodes)
                .flatMap(id -> addresses.addressOf(id).stream())
                .toList();
    }

    private Promise<List<RpcResult>> askAll(List<HostPort> nodes) {
        return Promise.allOf(nodes.stream().map(this::ask).toList());
    }

    private void closeChannelsExcept(List<HostPort> asked) {
        channels.forEach((address, channel) -> {
            if (!asked.contains(address)) channel.close();
        });
        channels.keySet().retainAll(asked);
    }

    /// Any request will do, if all releases know it: the generation is in the handshake.
    private Promise<RpcResult> ask(HostPort address) {
        return channels.computeIfAbsent(address, _ -> channelFactory.openToAnyNode(address, "recovery", loop))
                .send(PeerApi.DESCRIBE_QUORUM, ByteBuffer.allocate(0), TIMEOUT);
    }

    /// Returns whether a node of a later generation has responded.
    private boolean followLatest(List<RpcResult> results) {
        if (isClosed) return false;
        var files = participant.files();
        var latest = files.running();
        for (var result : results) {
            if (!(result instanceof RpcResult.Response(var node, var _))) continue;
            if (!Generation.clusterIdOf(node).equals(files.identity().clusterId())) continue;
            var other = Generation.of(node);
            // the voter of a generation enters it only with the recovered metadata, which the command sends
            if (other.number() > latest.number()
                    && other.voter() != files.identity().nodeId()) latest = other;
            else if (other.number() == files.running().number() && !other.equals(files.running())) onRival(node, other);
        }
        if (latest.equals(files.running())) return false;
        follow(latest);
        return true;
    }

    /// Both quorums may have acknowledged records in the same leader epochs, so neither can follow the other.
    private void onRival(PeerIdentity node, Generation other) {
        if (rivals.add(other))
            LOG.error(
                    "the cluster was recovered twice, on nodes that could not reach each other: this node is of {}, and node {} of {}. Stop the nodes of one side, and let them join the other with empty data directories",
                    participant.files().running(),
                    node.nodeId(),
                    other);
    }

    private void follow(Generation later) {
        participant.blocking().execute(() -> {
            try {
                participant.enter(later, Optional.empty());
                participant.restartIfChanged();
                firstCheck.completeExceptionally(new IOException("there was " + later));
            } catch (IOException e) {
                LOG.error("this node cannot follow {}", later, e);
                firstCheck.completeExceptionally(e);
            }
        });
    }

    /// The connections end with the event loop.
    @Override
    public void close() {
        isClosed = true;
    }
}
