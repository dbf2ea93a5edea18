package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Connection;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.Listener;
import io.millrace.net.Loop;
import io.millrace.net.NetLimits;
import io.millrace.net.OutboundFrame;
import io.millrace.rpc.RpcResult.Failed;
import io.millrace.rpc.RpcResult.FailureKind;
import io.millrace.rpc.RpcResult.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// A node with its event loops, server and channels, and methods with which a test observes it.
final class TestNode implements AutoCloseable {

    static final ClusterKey KEY = ClusterKey.random(new SecureRandom());
    static final Duration LONG = Duration.ofSeconds(60);

    /// Rejects all Kafka requests.
    static final FrameHandler NO_KAFKA = new FrameHandler() {
        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            throw new IllegalArgumentException("no Kafka here");
        }

        @Override
        public void onClosed(Connection connection) {}
    };

    /// A clock that only moves when the test moves it.
    static final class ManualClock implements Clock {

        private final AtomicLong nowNs = new AtomicLong(1_000_000_000_000L);

        void advance(Duration time) {
            nowNs.addAndGet(time.toNanos());
        }

        @Override
        public long monotonicNs() {
            return nowNs.get();
        }

        @Override
        public long wallMs() {
            return nowNs.get() / 1_000_000;
        }
    }

    private static final Clock REAL = new Clock() {
        @Override
        public long monotonicNs() {
            return System.nanoTime();
        }

        @Override
        public long wallMs() {
            return System.currentTimeMillis();
        }
    };

    final Queue<Integer> authenticated = new ConcurrentLinkedQueue<>();

    /// The nodes of other clusters that it refused.
    final Queue<PeerIdentity> ofOtherClusters = new ConcurrentLinkedQueue<>();

    final EventLoopGroup loops;
    final PeerServer server;
    final Listener listener;
    final RpcChannelFactory channelFactory;

    /// The identity that it presents.
    volatile PeerIdentity self;

    private final Map<String, LongSupplier> gauges = new ConcurrentHashMap<>();

    TestNode(int id) {
        this(id, "one", KEY, REAL, NO_KAFKA);
    }

    TestNode(int id, FrameHandler kafka) {
        this(id, "one", KEY, REAL, kafka);
    }

    TestNode(int id, String clusterId, ClusterKey key) {
        this(id, clusterId, key, REAL, NO_KAFKA);
    }

    TestNode(int id, Clock clock) {
        this(id, "one", KEY, clock, NO_KAFKA);
    }

    private TestNode(int id, String clusterId, ClusterKey key, Clock clock, FrameHandler kafka) {
        loops = EventLoopGroup.start(2, clock, NetLimits.defaults(), new Gauges());
        self = new PeerIdentity(id, clusterId, new HostPort("127.0.0.1", 1));
        server = new PeerServer(KeyRing.of(key), () -> self, kafka, new PeerAuthenticationListener() {
            @Override
            public void onAuthenticated(int nodeId, HostPort address) {
                authenticated.add(nodeId);
            }

            @Override
            public void onOtherCluster(PeerIdentity node) {
                ofOtherClusters.add(node);
            }
        });
        server.registerHandler(PeerApi.CONTROLLER_COMMAND, (_, body) -> Promise.completed(copy(body)));
        channelFactory = new RpcChannelFactory(loops, server.keys(), () -> self);
        try {
            listener = loops.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "CLUSTER", server);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        self = new PeerIdentity(id, clusterId, address());
    }

    HostPort address() {
        return new HostPort("127.0.0.1", listener.address().getPort());
    }

    RpcChannel channelTo(TestNode other) {
        return channelTo(other.address());
    }

    RpcChannel channelTo(HostPort address) {
        return channelFactory.openToAnyNode(address, "test", loop());
    }

    /// The event loop of its channels.
    Loop loop() {
        return loops.get(1);
    }

    /// Bytes of received frames that are not released yet.
    long heldBytes() {
        var gauge = gauges.get("millrace_request_memory_bytes");
        return gauge == null ? -1 : gauge.getAsLong();
    }

    /// Runs a few iterations of every event loop.
    void runIterations() throws InterruptedException {
        for (int round = 0; round < 4; round++) {
            var done = new CountDownLatch(loops.loopCount());
            for (int i = 0; i < loops.loopCount(); i++) {
                var loop = loops.get(i);
                loop.execute(() -> loop.schedule(0, done::countDown));
            }
            assertTrue(done.await(20, TimeUnit.SECONDS), "an event loop is stuck");
        }
    }

    /// Ends its process, as the other nodes see it. Later calls do nothing.
    void stop() {
        loops.close();
    }

    @Override
    public void close() {
        stop();
    }

    /// Sends a [PeerApi#CONTROLLER_COMMAND] request. Test nodes respond with its body.
    static CompletableFuture<RpcResult> send(RpcChannel channel, String request) {
        return channel.sendFromAnyThread(PeerApi.CONTROLLER_COMMAND, bytes(request), LONG);
    }

    static String responseText(CompletableFuture<RpcResult> reply) throws Exception {
        return switch (get(reply)) {
            case Response answered -> text(answered.body());
            case Failed failed -> throw new AssertionError(failed);
        };
    }

    /// The reason of a failure, after checking that it is of the kind `why`.
    static String failure(FailureKind why, CompletableFuture<RpcResult> reply) throws Exception {
        return switch (get(reply)) {
            case Response answered -> throw new AssertionError(answered);
            case Failed(var actual, var reason) -> {
                assertEquals(why, actual, reason);
                yield reason;
            }
        };
    }

    static <T> T get(CompletableFuture<T> future) throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(20, TimeUnit.SECONDS);
    }

    static void await(String what, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadlineNs, () -> "timed out waiting for " + what);
            LockSupport.parkNanos(200_000);
        }
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    }

    /// Only records gauges.
    private final class Gauges implements Metrics {

        @Override
        public Counter counter(String name, String help, String... labels) {
            return _ -> {};
        }

        @Override
        public Timing timing(String name, String help, String... labels) {
            return _ -> {};
        }

        @Override
        public void gauge(String name, String help, LongSupplier read, String... labels) {
            gauges.put(name, read);
        }

        @Override
        public void remove(String name, String... labels) {
            gauges.remove(name);
        }
    }
}
