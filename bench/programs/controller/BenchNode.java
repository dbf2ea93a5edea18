import io.millrace.config.HostPort;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Endpoint;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Connection;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.Listener;
import io.millrace.net.NetLimits;
import io.millrace.net.OutboundFrame;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.PeerServer;
import io.millrace.rpc.RpcChannelFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/// What voters and scripted nodes have in common: a port on loopback, a registration and a load report.
class BenchNode {

    static final String CLUSTER_ID = "bench";
    static final long DISK_BYTES = 1L << 44;
    static final long PARTITION_BYTES = 100 << 20;
    private static final ClusterKey KEY = ClusterKey.random(new SecureRandom());

    static final Clock CLOCK = new Clock() {
        @Override
        public long monotonicNs() {
            return System.nanoTime();
        }

        @Override
        public long wallMs() {
            return System.currentTimeMillis();
        }
    };

    final int id;
    final Uuid incarnation = Uuid.randomUuid();
    final EventLoopGroup loops;
    final PeerAddresses addresses;
    final PeerServer server;
    final RpcChannelFactory channels;
    final Listener listener;

    BenchNode(int id, EventLoopGroup loops) throws IOException {
        this.id = id;
        this.loops = loops;
        addresses = new PeerAddresses(id, "", _ -> {});
        Supplier<PeerIdentity> self = () -> new PeerIdentity(id, CLUSTER_ID, address(), ClusterLevel.NEWEST.number());
        server = new PeerServer(KeyRing.of(KEY), self, new NoPartitions(), addresses::update);
        channels = new RpcChannelFactory(loops, KeyRing.of(KEY), self);
        listener = loops.listen(new InetSocketAddress("127.0.0.1", 0), "CLUSTER-" + id, server);
    }

    static EventLoopGroup startLoops() {
        return EventLoopGroup.startWithControlLoop(1, CLOCK, NetLimits.defaults(), Metrics.NONE);
    }

    HostPort address() {
        return new HostPort("127.0.0.1", listener.address().getPort());
    }

    RegisterNode registration(ClusterImage image) {
        var endpoint =
                new Endpoint(PeerAddresses.LISTENER, address().host(), address().port(), "PLAINTEXT");
        return new RegisterNode(id, incarnation, new Uuid(1, id), "rack-" + id % 5, List.of(endpoint), true)
                .replacingNodeIn(image);
    }

    private static class NoPartitions implements FrameHandler {

        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            throw new IllegalArgumentException("this node has no partitions");
        }

        @Override
        public void onClosed(Connection connection) {}
    }
}
