package io.millrace.quorum;

import io.millrace.config.HostPort;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Endpoint;
import io.millrace.model.LogDirStatus;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Connection;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.Listener;
import io.millrace.net.NetLimits;
import io.millrace.net.OutboundFrame;
import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.peer.PeerAddressFile;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.PeerServer;
import io.millrace.rpc.RpcChannelFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The quorum of one node with everything it needs: event loops, a port, channels to the other nodes.
final class QuorumNode implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int MAX_TRIES = 10;

    final int id;
    final Quorum quorum;
    final Uuid incarnation = Uuid.randomUuid();
    private final EventLoopGroup loops;
    private final Listener listener;
    private final PeerAddressFile addressFile;

    /// @param seed a node of the cluster, whose address this one knows; null for the first node
    QuorumNode(int id, Path dir, ClusterKey key, @Nullable QuorumNode seed, Failover failover) throws IOException {
        this.id = id;
        var clock = new RealClock();
        Files.createDirectories(dir);
        loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE);
        int[] port = {0};
        addressFile = PeerAddressFile.open(dir.resolve("nodes"), id);
        var addresses = addressFile.addresses();
        if (seed != null) addresses.update(seed.id, seed.address());
        Supplier<PeerIdentity> self =
                () -> new PeerIdentity(id, "one", new HostPort("127.0.0.1", port[0]), ClusterLevel.NEWEST.number());
        var server = new PeerServer(KeyRing.of(key), self, new NoKafka(), addresses::update);
        listener = loops.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "CLUSTER", server);
        port[0] = listener.address().getPort();
        var channelFactory = new RpcChannelFactory(loops, KeyRing.of(key), self);
        var context = new QuorumContext(
                id,
                "one",
                seed == null,
                failover.openStorage(dir.resolve("metadata"), "one", id),
                channelFactory,
                server,
                addresses,
                failover.sessionTimeout);
        quorum = Quorum.join(context, new Controller(new PermissiveConfigSchema()), loops.get(0), clock, TIMEOUT);
    }

    /// Registers the node, and starts its heartbeats.
    QuorumNode register() throws Exception {
        var at = new Endpoint(PeerAddresses.LISTENER, "127.0.0.1", address().port(), "PLAINTEXT");
        var register = new RegisterNode(id, incarnation, Uuid.ZERO_UUID, "", List.of(at), true);
        ControllerResponse response;
        do {
            // a restarted node may not have fetched its own registration yet
            response = submitUntilDecided(register.replacingNodeIn(quorum.image()));
        } while (response instanceof Refused(var code, var _) && code == Errors.STALE_BROKER_EPOCH);
        if (!(response instanceof ControllerResponse.Done)) throw new AssertionError(response);
        quorum.peers().startHeartbeats(incarnation, () -> LogDirStatus.WRITABLE);
        quorum.peers().markReady();
        return this;
    }

    HostPort address() {
        return new HostPort("127.0.0.1", listener.address().getPort());
    }

    ControllerResponse submit(ControllerCommand command) throws Exception {
        var result = new CompletableFuture<ControllerResponse>();
        var loop = loops.get(0);
        loop.execute(() -> quorum.submit(command, loop).thenAccept(result::complete));
        return result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /// Repeats a command that finds no controller in time, or loses it. The command may be applied twice.
    ControllerResponse submitUntilDecided(ControllerCommand command) throws Exception {
        for (int tries = 1; ; tries++) {
            var response = submit(command);
            boolean isRetriable =
                    response instanceof Refused(var code, var _) && code.exception() instanceof RetriableException;
            if (!isRetriable || tries == MAX_TRIES) return response;
        }
    }

    /// Whether it is the controller.
    boolean leads() throws Exception {
        var result = new CompletableFuture<Boolean>();
        loops.get(0).execute(() -> result.complete(quorum.isController()));
        return result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /// The leader according to its own Raft log, -1 when unknown.
    int raftLeader() throws Exception {
        return raftState().leader();
    }

    /// For how long this leader has not heard of a voter.
    long contactAgeMs(int node) throws Exception {
        return raftState().voterStatuses().stream()
                .filter(voter -> voter.node() == node)
                .findFirst()
                .orElseThrow()
                .contactAgeMs();
    }

    private MetadataLog.State raftState() throws Exception {
        var result = new CompletableFuture<MetadataLog.@Nullable State>();
        loops.get(0).execute(() -> result.complete(quorum.state()));
        var state = result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return state == null ? MetadataLog.State.UNKNOWN : state;
    }

    /// The recent entries of its own Raft log, which differ with each log that it opens; empty without one.
    Optional<RecentEntries> recentEntries() throws Exception {
        var result = new CompletableFuture<Optional<RecentEntries>>();
        loops.get(0).execute(() -> result.complete(Optional.ofNullable(quorum.recentEntries())));
        return result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /// Pauses the event loop until the latch is counted down.
    CountDownLatch pause() {
        var resume = new CountDownLatch(1);
        loops.get(0).execute(() -> {
            try {
                resume.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        return resume;
    }

    /// Ends the node like a killed process: its connections close, and its port refuses new ones.
    void kill() {
        listener.close();
        loops.close();
        addressFile.close();
        quorum.close();
    }

    @Override
    public void close() {
        quorum.close();
        listener.close();
        loops.close();
        addressFile.close();
    }

    private static final class NoKafka implements FrameHandler {
        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            throw new IllegalArgumentException("this node has no partitions");
        }

        @Override
        public void onClosed(Connection connection) {}
    }
}
