package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import io.millrace.node.listener.KafkaListeners;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.DeferredFrameHandler;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.PeerServer;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcChannelFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A new cluster does not begin at an address to which the nodes of another one connect.
class ClusterSearchTest {

    @TempDir
    Path dir;

    private final SystemClock clock = new SystemClock();

    @AutoClose
    private final ReservedPort port = new ReservedPort();

    private final HostPort address = port.address();

    private final ClusterKey key = ClusterKey.random(new SecureRandom());

    @Test
    void aNodeOfAnotherClusterPreventsTheStart() throws Exception {
        var other = new PeerIdentity(2, "old", new HostPort("10.0.0.2", 9093));
        try (var loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE)) {
            var channels = new RpcChannelFactory(loops, KeyRing.of(ClusterKey.random(new SecureRandom())), () -> other);
            try (var channel = channels.open(1, () -> Optional.of(address), "test", loops.get(0))) {
                connect(channel);
                var refused = assertThrows(
                        StartupException.class, () -> search(address).run(Duration.ofMinutes(1)));
                var message = String.valueOf(refused.getMessage());
                assertTrue(message.contains("node 2 of cluster old"), message);
                assertTrue(message.contains("start it with --data DIR"), message);
                assertTrue(message.contains("--join 10.0.0.2:9093 --token TOKEN"), message);
                assertThrows(StartupException.class, () -> ClusterConflict.refuseIfUnresolved(dir));
            }
        }
    }

    /// Retries until the event loop stops, as the nodes of a cluster do.
    private static void connect(RpcChannel channel) {
        var _ = channel.sendFromAnyThread(PeerApi.FETCH_METADATA, ByteBuffer.allocate(0), Duration.ofMinutes(1))
                .thenRun(() -> connect(channel));
    }

    @Test
    void aNewClusterBeginsWhereNobodyConnects() throws Exception {
        assertFalse(search(address).run().isConfirmed());
    }

    @Test
    void anAddressInUseOrUnknownIsNotChecked() throws Exception {
        try (var _ = new ServerSocket(address.port(), 1, InetAddress.getLoopbackAddress())) {
            search(address).run();
            search(new HostPort("127.0.0.1", 0)).run();
        }
    }

    /// The proxy of a service mesh accepts connections also if nothing runs behind it.
    @Test
    void anOpenPortIsNoNode() throws Exception {
        try (var proxy = new ServerSocket(address.port(), 1, InetAddress.getLoopbackAddress());
                var loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE)) {
            var answers = new FutureTask<>(() ->
                    PeerAnswer.askAll(List.of(address), ClusterJoin.channels(loops, KeyRing.of(key)), loops.get(0)));
            Thread.startVirtualThread(answers);
            proxy.accept().close();
            assertEquals(Map.of(address, new PeerAnswer.Silent()), answers.get());
        }
    }

    @Test
    void theFirstListedNodeJoinsARunningClusterAlsoAfterAnInterruptedJoin() throws Exception {
        try (var other = new ReservedPort();
                var loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE)) {
            var member = new PeerIdentity(2, "old", other.address());
            var server = new PeerServer(KeyRing.of(key), () -> member, new DeferredFrameHandler(), (_, _) -> {});
            // an empty view, as an older release sends it
            server.registerHandler(PeerApi.DESCRIBE_QUORUM, (_, _) -> Promise.completed(ByteBuffer.allocate(28)));
            try (var _ = loops.listen(KafkaListeners.resolveFree(other.address()), PeerAddresses.LISTENER, server)) {
                var search = search(address, address, other.address());
                assertEquals(
                        Optional.of(other.address()), search.run(Duration.ZERO).memberAddress());
                new ClusterKeyFile(key, false, 3).write(dir);
                assertEquals(
                        Optional.of(other.address()), search.run(Duration.ZERO).memberAddress());
            }
        }
    }

    @Test
    void aNodeKnowsItselfByTheHandshake() throws Exception {
        var alias = new HostPort("localhost", address.port());
        var decided =
                impatientSearch(address, new PeerList(List.of(alias), null)).run(Duration.ZERO);

        assertTrue(decided.isNewCluster());
        assertEquals(alias, decided.peers().self());
    }

    @Test
    void aNodeMovesToItsListedAddressWhenTheNameIsPublished() throws Exception {
        try (var other = new ReservedPort()) {
            var search = impatientSearch(other.address(), new PeerList(List.of(address), null, List.of(address)));

            assertTrue(search.run(Duration.ZERO).isNewCluster());
            assertEquals(address, search.config().clusterListener());
        }
    }

    @Test
    void aNodeWithAListenerOfItsOwnDoesNotTakeAPublishedName() throws Exception {
        try (var own = new ReservedPort()) {
            var config = NodeConfig.of(Map.of(
                    "log.dirs", dir.toString(), "cluster.listen", own.address().toString()));
            var options = new JoinOptions(Optional.empty(), Optional.of(key), false)
                    .withPeers(new PeerList(List.of(address), null, List.of(address)));
            var search = new ClusterSearch(config, options, false, Uuid.randomUuid(), clock, _ -> {
                throw new InterruptedException("it waits");
            });

            assertThrows(InterruptedException.class, () -> search.run(Duration.ZERO));
            assertEquals(own.address(), search.config().clusterListener());
        }
    }

    @Test
    void aLoadBalancerOrAnOutdatedNameIsNotTakenForThisNode() throws Exception {
        var own = new PeerAnswer.Empty("own", "");
        var answers =
                List.<PeerAnswer>of(own, own, new PeerAnswer.Empty("other", "")).iterator();
        var config = NodeConfig.of(Map.of("cluster.advertise", "127.0.0.2:9093"));
        var recognition = new SelfRecognition(config, own, _ -> List.of(answers.next()));

        assertTrue(recognition.isShared(address));
        assertEquals(Optional.empty(), recognition.find(Map.of(address, own), Duration.ZERO));
        assertEquals(Optional.of(address), recognition.find(Map.of(address, own), Formation.SILENCE));
    }

    @Test
    void theOnlyListedAddressIsNotTakenForThisNodeIfItIsOfAnotherMachine() {
        var own = new PeerAnswer.Empty("own", "");
        var recognition = new SelfRecognition(NodeConfig.of(Map.of()), own, _ -> List.of(own));

        assertEquals(
                Optional.empty(), recognition.find(Map.of(new HostPort("192.0.2.1", 9093), own), Formation.SILENCE));
    }

    /// Fails instead of waiting for ever.
    private ClusterSearch impatientSearch(HostPort own, PeerList peers) {
        var clients = "PLAINTEXT://" + new HostPort(own.host(), own.port() - 1);
        var config = NodeConfig.of(Map.of("log.dirs", dir.toString(), "listeners", clients));
        var options = new JoinOptions(Optional.empty(), Optional.of(key), false).withPeers(peers);
        var rounds = new AtomicInteger();
        return new ClusterSearch(
                config, options, false, Uuid.randomUuid(), clock, _ -> assertTrue(rounds.incrementAndGet() < 5));
    }

    private ClusterSearch search(HostPort own, HostPort... listed) {
        var config = NodeConfig.of(Map.of("log.dirs", dir.toString(), "cluster.listen", own.toString()));
        var options = new JoinOptions(Optional.empty(), Optional.of(key), false);
        return new ClusterSearch(
                config,
                options.withPeers(new PeerList(List.of(listed), own)),
                false,
                Uuid.randomUuid(),
                clock,
                Thread::sleep);
    }
}
