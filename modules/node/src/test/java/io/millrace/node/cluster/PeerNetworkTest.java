package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.directory.NodeIdentity;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import io.millrace.node.cluster.NodeCredentials.Origin;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.DeferredFrameHandler;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import io.millrace.rpc.ClusterKey;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Another program uses the default port for other nodes, such as Prometheus' Alertmanager on port 9093.
class PeerNetworkTest {

    private final SystemClock clock = new SystemClock();

    @TempDir
    Path dir;

    @Test
    void theAdvertisedPortIsTheOneThatItListensOn() throws Exception {
        try (var program = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE);
                var network = open(loops, program, Map.of())) {
            int port = network.advertisedAddress().port();
            assertNotEquals(program.getLocalPort(), port);
            assertEquals(port, network.endpoint().port());
            new Socket(InetAddress.getLoopbackAddress(), port).close();
        }
    }

    @Test
    void aPortThatOthersExpectIsNotReplaced() throws Exception {
        try (var program = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE)) {
            var advertised = Map.of("cluster.advertise", "broker-1:9093");
            var refused = assertThrows(StartupException.class, () -> open(loops, program, advertised));
            assertTrue(String.valueOf(refused.getMessage()).contains("--cluster"));
        }
    }

    /// The default port for other nodes is the one after that for clients.
    private PeerNetwork open(EventLoopGroup loops, ServerSocket program, Map<String, String> more) throws Exception {
        var texts = new HashMap<>(more);
        texts.put("log.dirs", dir.toString());
        texts.put("listeners", "PLAINTEXT://127.0.0.1:" + (program.getLocalPort() - 1));
        var key = ClusterKey.random(new SecureRandom());
        var credentials =
                new NodeCredentials(new NodeIdentity("one", 1), new ClusterKeyFile(key, true, 1), new Origin.Stored());
        return PeerNetwork.open(
                NodeConfig.of(texts), credentials, JoinOptions.NONE, loops, new DeferredFrameHandler(), clock);
    }
}
