package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcChannelFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A new cluster does not begin at an address to which the nodes of another one connect.
class ExistingClusterCheckTest {

    @TempDir
    Path dir;

    private final SystemClock clock = new SystemClock();

    @AutoClose
    private final ReservedPort port = new ReservedPort();

    private final HostPort address = port.address();
    private final PeerIdentity self = new PeerIdentity(1, "new", address);
    private final ClusterKey key = ClusterKey.random(new SecureRandom());

    @Test
    void aNodeOfAnotherClusterPreventsTheStart() throws Exception {
        var other = new PeerIdentity(2, "old", new HostPort("10.0.0.2", 9093));
        try (var loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE)) {
            var channels = new RpcChannelFactory(loops, ClusterKey.random(new SecureRandom()), () -> other);
            try (var channel = channels.open(1, () -> Optional.of(address), "test", loops.get(0))) {
                connect(channel);
                var refused = assertThrows(
                        StartupException.class,
                        () -> ExistingClusterCheck.run(dir, self, address, key, Duration.ofMinutes(1), clock));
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
        ExistingClusterCheck.run(dir, self, address, key, ExistingClusterCheck.WAIT, clock);
    }

    @Test
    void anAddressInUseOrUnknownIsNotChecked() throws Exception {
        try (var _ = new ServerSocket(address.port(), 1, InetAddress.getLoopbackAddress())) {
            ExistingClusterCheck.run(dir, self, address, key, ExistingClusterCheck.WAIT, clock);
            ExistingClusterCheck.run(dir, self, new HostPort("127.0.0.1", 0), key, ExistingClusterCheck.WAIT, clock);
        }
    }
}
