package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.disk.local.LocalDisk;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import io.millrace.node.StartOptions;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.DeferredFrameHandler;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerAuthenticationListener;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.PeerServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that was first started without `--join` has a cluster of its own, with the same key as the one that it
/// should have joined.
class JoinOptionsCheckTest {

    private static final NodeIdentity IDENTITY = new NodeIdentity("own", 1);

    @TempDir
    Path dir;

    private final SystemClock clock = new SystemClock();
    private final ClusterKey key = ClusterKey.random(new SecureRandom());

    @AutoClose
    private final ReservedPort port = new ReservedPort();

    private final HostPort address = port.address();
    private final AtomicInteger conflicts = new AtomicInteger();

    @BeforeEach
    void writeOnlyNodeOfACluster() throws IOException {
        Files.writeString(
                dir.resolve("meta.properties"),
                "version=1\ncluster.id=own\nnode.id=1\ndirectory.id=" + Uuid.randomUuid() + "\n");
        new ClusterKeyFile(key, true, 1).write(dir);
    }

    @Test
    void theOnlyNodeOfAClusterDoesNotStartIfItShouldJoinAnother() throws Exception {
        var refused = assertThrows(StartupException.class, () -> startWhileAMemberRuns("other"));
        var message = String.valueOf(refused.getMessage());
        assertTrue(message.contains("the data of cluster own"), message);
        assertTrue(message.contains("--join names a node of cluster other"), message);
        assertTrue(message.contains("start with an empty data directory"), message);
        assertEquals(0, conflicts.get(), "the other cluster must not take this node for one of a lost cluster");
    }

    @Test
    void aNodeStartsAgainWithTheAddressOfItsOwnCluster() throws Exception {
        assertEquals(IDENTITY, startWhileAMemberRuns("own").identity());
    }

    /// The node at the address may have lost its data, and then this one has to tell it so.
    @Test
    void aNodeWithPeersStartsWhateverHasTheAddress() throws Exception {
        Files.writeString(dir.resolve("cluster.nodes"), "1 10.0.0.1:9093\n2 10.0.0.2:9093\n");
        assertEquals(IDENTITY, startWhileAMemberRuns("other").identity());
    }

    @Test
    void anAddressThatDoesNotRespondDoesNotPreventTheStart() throws Exception {
        assertEquals(IDENTITY, start().identity());
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var silentAddress = new HostPort("127.0.0.1", silent.getLocalPort());
            JoinOptionsCheck.refuseOtherCluster(dir, IDENTITY, silentAddress, key, Duration.ofMillis(50), clock);
        }
    }

    @Test
    void aNewClusterThatIsIntendedGetsNoWarning() throws StartupException {
        var environment = Map.of("MILLRACE_TOKEN", "ab".repeat(32));
        var options = StartOptions.parse(List.of("--new-cluster")).joinOptions(environment);
        assertEquals("", JoinOptionsCheck.newClusterWarning(dir, options));

        var both = StartOptions.parse(List.of("--new-cluster", "--join", "127.0.0.1:9093"));
        var refused = assertThrows(StartupException.class, () -> both.joinOptions(environment));
        assertTrue(String.valueOf(refused.getMessage()).contains("exclude each other"), refused::toString);
    }

    @Test
    void anInvalidTokenIsNamedAsItWasGiven() {
        assertRefusalBegins("MILLRACE_TOKEN or --token is not a join token");
        assertRefusalBegins("MILLRACE_TOKEN or --token is not a join token", "--join", "127.0.0.1:9093");
        assertRefusalBegins("MILLRACE_TOKEN or --token is not a join token", "--token", "x");
    }

    private static void assertRefusalBegins(String expected, String... arguments) {
        var refused = assertThrows(
                StartupException.class,
                () -> StartOptions.parse(List.of(arguments)).joinOptions(Map.of("MILLRACE_TOKEN", "")));
        assertTrue(String.valueOf(refused.getMessage()).startsWith(expected), refused::toString);
    }

    @Test
    void aNewClusterWithAGivenTokenMayBeAMistake() {
        assertEquals("", JoinOptionsCheck.newClusterWarning(dir, JoinOptions.NONE));
        var warning =
                JoinOptionsCheck.newClusterWarning(dir, new JoinOptions(Optional.empty(), Optional.of(key), false));
        assertTrue(warning.contains("begins a new cluster"), warning);
        assertTrue(warning.contains("delete " + dir), warning);
    }

    private NodeCredentials startWhileAMemberRuns(String clusterId) throws Exception {
        var member = new PeerIdentity(1, clusterId, address);
        var server = new PeerServer(
                KeyRing.of(key), () -> member, new DeferredFrameHandler(), new PeerAuthenticationListener() {
                    @Override
                    public void onAuthenticated(int nodeId, HostPort nodeAddress) {}

                    @Override
                    public void onOtherCluster(PeerIdentity node) {
                        conflicts.incrementAndGet();
                    }
                });
        server.registerHandler(PeerApi.DESCRIBE_QUORUM, (_, _) -> Promise.completed(ByteBuffer.allocate(0)));
        var socketAddress = new InetSocketAddress(InetAddress.getLoopbackAddress(), address.port());
        try (var loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE);
                var _ = loops.listen(socketAddress, PeerAddresses.LISTENER, server)) {
            return start();
        }
    }

    private NodeCredentials start() throws Exception {
        var texts = Map.of("log.dirs", dir.toString(), "listeners", "PLAINTEXT://127.0.0.1:0");
        var options = new JoinOptions(Optional.of(address), Optional.of(key), false);
        return NodeCredentials.loadOrCreate(NodeConfig.of(texts), options, new LocalDisk(), clock);
    }
}
