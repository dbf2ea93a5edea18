package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.config.HostPort;
import io.millrace.model.LogDirStatus;
import io.millrace.net.OutboundConnection;
import io.millrace.net.OutboundFrame;
import io.millrace.net.TlsClient;
import io.millrace.quorum.QuorumMessages.HeartbeatResponse;
import io.millrace.quorum.QuorumMessages.HeartbeatResult;
import io.millrace.quorum.image.MetadataCache;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.RpcChannelFactory;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node 7 sends heartbeats, and all other nodes are silent. The port of a node is its id.
class HeartbeatSenderTest {

    private static final int SELF = 7;

    private final TimedLoop loop = new TimedLoop();
    private final PeerAddresses addresses = new PeerAddresses(SELF, "", _ -> {});
    private final ControllerLocator locator = new ControllerLocator(SELF, addresses::others, () -> false);
    private final List<Integer> dialedNodes = new ArrayList<>();

    @BeforeEach
    void addNodes() {
        for (int node = 1; node < SELF; node++) addresses.update(node, new HostPort("127.0.0.1", node));
    }

    @Test
    void theSearchForTheControllerDoesNotWaitForSilentNodes() {
        start();
        loop.runFor(Duration.ofMillis(900));
        assertEquals(List.of(1, 2, 3, 4, 5, 6), dialedNodes);
    }

    @Test
    void otherRequestsTakeNoTurnsFromHeartbeats() {
        start();
        for (int i = 0; i < 18; i++) {
            var _ = locator.nextRequestTarget();
            loop.runFor(Duration.ofMillis(50));
        }
        assertEquals(List.of(1, 2, 3, 4, 5, 6), dialedNodes);
    }

    @Test
    void noOtherNodeIsAskedWhileTheControllerIsKnown() {
        locator.onLeaderElected(4);
        start();
        loop.runFor(Duration.ofMillis(900));
        assertEquals(List.of(4), dialedNodes);
    }

    private void start() {
        var channels = new RpcChannelFactory(
                (address, _, _, _, _) -> {
                    dialedNodes.add(address.getPort());
                    return new SilentConnection(address);
                },
                KeyRing.of(ClusterKey.random(new SecureRandom())),
                () -> new PeerIdentity(SELF, "one", new HostPort("127.0.0.1", SELF)));
        var sender = new HeartbeatSender(
                loop,
                loop,
                new MetadataCache(loop),
                locator,
                new PeerChannels(channels, addresses, loop),
                _ -> new HeartbeatResponse(ControllerLocator.UNKNOWN, HeartbeatResult.NOT_LEADING, 0, 0));
        sender.start(SELF, new Uuid(1, 1), () -> LogDirStatus.WRITABLE);
    }

    /// It is never established, so it can only be closed.
    private record SilentConnection(InetSocketAddress remoteAddress) implements OutboundConnection {

        @Override
        public void close(String details) {}

        @Override
        public void send(OutboundFrame frame) {
            throw notConnected();
        }

        @Override
        public long unsentBytes() {
            throw notConnected();
        }

        @Override
        public void setMaxFrameBytes(int maxBytes) {
            throw notConnected();
        }

        @Override
        public void encrypt(Runnable onEncrypted) {
            throw notConnected();
        }

        @Override
        public void startTls(TlsClient client, Runnable onEncrypted) {
            throw notConnected();
        }

        @Override
        public byte[] keyingMaterial() {
            throw notConnected();
        }

        private static AssertionError notConnected() {
            return new AssertionError("not connected");
        }
    }
}
