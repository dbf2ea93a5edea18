package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.config.HostPort;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Connection;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.NetLimits;
import io.millrace.net.OutboundFrame;
import io.millrace.node.startup.SystemClock;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerAuthenticationListener;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.PeerServer;
import io.millrace.rpc.RpcChannelFactory;
import io.millrace.rpc.RpcResult;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeerChannelPoolTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final byte SLOW = 1;
    private static final byte FAST = 0;

    private static final FrameHandler NO_CLIENTS = new FrameHandler() {

        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            throw new IllegalArgumentException("no Kafka here");
        }

        @Override
        public void onClosed(Connection connection) {}
    };

    private static final PeerAuthenticationListener NO_LISTENER = new PeerAuthenticationListener() {

        @Override
        public void onAuthenticated(int nodeId, HostPort address) {}

        @Override
        public void onOtherCluster(PeerIdentity node) {}
    };

    private static ByteBuffer request(byte kind) {
        return ByteBuffer.wrap(new byte[] {kind});
    }

    @Test
    void aSlowRequestDelaysNoOther() throws Exception {
        var key = ClusterKey.random(new SecureRandom());
        var self = new PeerIdentity(1, "one", new HostPort("127.0.0.1", 1));
        var slowResponse = new CompletableFuture<Runnable>();
        var server = new PeerServer(KeyRing.of(key), () -> self, NO_CLIENTS, NO_LISTENER);
        server.registerHandler(PeerApi.USER_REQUEST, (caller, body) -> {
            if (body.get() == FAST) return Promise.completed(request(FAST));
            var response = new Promise<ByteBuffer>();
            slowResponse.complete(() -> caller.connection().loop().execute(() -> response.complete(request(SLOW))));
            return response;
        });
        try (var loops = EventLoopGroup.start(2, new SystemClock(), NetLimits.defaults(), Metrics.NONE)) {
            var listener = loops.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "CLUSTER", server);
            var address = new HostPort("127.0.0.1", listener.address().getPort());
            var client = new PeerIdentity(2, "one", new HostPort("127.0.0.1", 2));
            var channels = new RpcChannelFactory(loops, KeyRing.of(key), () -> client);
            var opened = new AtomicInteger();
            var pool = new PeerChannelPool(
                    (node, loop) -> {
                        opened.incrementAndGet();
                        return channels.open(node, () -> Optional.of(address), "test", loop);
                    },
                    loops.all());

            var slow = pool.send(1, PeerApi.USER_REQUEST, request(SLOW), TIMEOUT);
            var answer = slowResponse.get(20, TimeUnit.SECONDS);
            for (int i = 0; i < 3; i++) {
                var fast = pool.send(1, PeerApi.USER_REQUEST, request(FAST), TIMEOUT);
                assertInstanceOf(RpcResult.Response.class, fast.get(20, TimeUnit.SECONDS));
            }
            assertFalse(slow.isDone());
            assertEquals(2, opened.get(), "idle channels are used again");
            answer.run();
            assertInstanceOf(RpcResult.Response.class, slow.get(20, TimeUnit.SECONDS));
        }
    }
}
