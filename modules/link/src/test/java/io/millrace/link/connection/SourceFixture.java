package io.millrace.link.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.model.Clock;
import io.millrace.model.Result;
import io.millrace.model.link.SourceConfig;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.net.ServerSocketFactory;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A connection on a real event loop, and the socket on which a test accepts it.
final class SourceFixture implements AfterEachCallback {

    static final int TIMEOUT_MS = 30_000;
    static final Call<MetadataResponseData> METADATA =
            new Call<>(ApiKeys.METADATA, 1, 12, _ -> new MetadataRequestData(), MetadataResponseData.class);

    private final AtomicLong skippedNs = new AtomicLong();
    final Clock clock = new Clock() {
        @Override
        public long monotonicNs() {
            return System.nanoTime() + skippedNs.get();
        }

        @Override
        public long wallMs() {
            return System.currentTimeMillis();
        }
    };
    private final EventLoopGroup loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE);
    private final List<Closeable> sockets = new ArrayList<>();
    private @Nullable ServerSocket server;
    private @Nullable SourceConnection connection;

    LoginPolicy policy = LoginPolicy.DEFAULT;

    /// @param settings as `name=value`
    static SourceConfig config(String... settings) {
        var values = new TreeMap<String, String>();
        for (var setting : settings) values.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
        return new SourceConfig(values);
    }

    SourceConnection.Factory factory(String... settings) {
        return new DialingConnector(loops, clock, Thread::startVirtualThread, policy).factory(config(settings));
    }

    ServerSocket open(String... settings) throws IOException {
        return open(ServerSocketFactory.getDefault(), settings);
    }

    ServerSocket open(ServerSocketFactory serverSockets, String... settings) throws IOException {
        var opened = serverSockets.createServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"));
        opened.setSoTimeout(TIMEOUT_MS);
        sockets.add(opened);
        server = opened;
        connectTo(opened.getLocalPort(), settings);
        return opened;
    }

    void connectTo(int port, String... settings) {
        connection = factory(settings).open(new HostPort("127.0.0.1", port), loops.get(0));
    }

    MockBroker accept() throws IOException {
        var socket = Objects.requireNonNull(server).accept();
        sockets.add(socket);
        return new MockBroker(socket);
    }

    CompletableFuture<Result<MetadataResponseData>> ask() {
        return send(METADATA, TIMEOUT_MS);
    }

    <R extends ApiMessage> CompletableFuture<Result<R>> send(Call<R> call, long timeoutMs) {
        var reply = new CompletableFuture<Result<R>>();
        onLoop(opened -> {
            var promise = opened.send(call, Duration.ofMillis(timeoutMs));
            if (promise.result().isDone())
                reply.completeExceptionally(new AssertionError("complete before send() returned"));
            promise.thenAccept(reply::complete);
        });
        return reply.orTimeout(2L * TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    void onLoop(Consumer<SourceConnection> action) {
        var opened = Objects.requireNonNull(connection);
        loops.get(0).execute(() -> action.accept(opened));
    }

    void skipSeconds(long seconds) {
        skippedNs.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
        onLoop(_ -> {});
    }

    static void assertServed(CompletableFuture<Result<MetadataResponseData>> reply) {
        assertEquals(Result.of(new MetadataResponseData().setClusterId("source")), reply.join());
    }

    static void assertFails(CompletableFuture<? extends Result<?>> reply, String... parts) {
        var reason = assertInstanceOf(Result.Failed.class, reply.join()).problem();
        for (var part : parts) assertTrue(reason.contains(part), reason);
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        loops.close();
        for (var socket : sockets) socket.close();
    }
}
