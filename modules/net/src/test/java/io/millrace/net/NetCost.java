package io.millrace.net;

import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/// Measures the CPU time of a request on the server's threads, compared to a plain echo on a selector. Run
/// manually: `NetCost [connections] [in flight] [frame bytes] [seconds]`; prints CPU microseconds per request and
/// CPU seconds per GB. The threads that generate the load are in the same process, and are not counted.
final class NetCost {

    private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private NetCost() {}

    public static void main(String[] args) throws Exception {
        int connections = args.length > 0 ? Integer.parseInt(args[0]) : 16;
        int inFlight = args.length > 1 ? Integer.parseInt(args[1]) : 16;
        int frameBytes = args.length > 2 ? Integer.parseInt(args[2]) : 1024;
        int seconds = args.length > 3 ? Integer.parseInt(args[3]) : 2;
        boolean large = frameBytes > 8 << 10;
        for (int round = 0; round < 2; round++) {
            var before = threads();
            try (var bare = new Bare(2, large ? frameBytes : 0)) {
                report("bare", before, bare.address(), connections, inFlight, frameBytes, large, seconds);
            }
            before = threads();
            try (var loops = EventLoopGroup.start(2, TestClock.REAL, NetLimits.defaults(), Metrics.NONE);
                    var listener = loops.listen(ANY, "cost", large ? new Sink() : new Echo())) {
                report("loops", before, listener.address(), connections, inFlight, frameBytes, large, seconds);
            }
        }
    }

    private static Set<Long> threads() {
        var ids = new HashSet<Long>();
        for (var thread : Thread.getAllStackTraces().keySet()) ids.add(thread.threadId());
        return ids;
    }

    /// Lets the clients send requests for this time.
    private static void runFor(Duration time, Thread client) throws InterruptedException {
        if (client.join(time)) throw new IllegalStateException("a client has ended too early");
    }

    private static void report(
            String name,
            Set<Long> before,
            InetSocketAddress address,
            int connections,
            int inFlight,
            int frameBytes,
            boolean large,
            int seconds)
            throws Exception {
        var servers = threads();
        servers.removeAll(before);
        var responseCount = new AtomicLong();
        var clients = new ArrayList<Thread>();
        for (int i = 0; i < connections; i++) {
            clients.add(Thread.ofPlatform()
                    .daemon()
                    .start(() -> load(address, inFlight, frameBytes, large, responseCount)));
        }
        runFor(Duration.ofMillis(500L * seconds), clients.getFirst());
        long cpu = cpuNs(servers);
        long count = responseCount.get();
        runFor(Duration.ofSeconds(seconds), clients.getFirst());
        cpu = cpuNs(servers) - cpu;
        count = responseCount.get() - count;
        clients.forEach(Thread::interrupt);
        for (var client : clients) client.join();
        System.out.printf(
                "%-6s %d x %d of %d bytes: %,d requests/s, %.2f CPU us per request, %.3f CPU s per GB%n",
                name,
                connections,
                inFlight,
                frameBytes,
                count / seconds,
                cpu / 1e3 / count,
                cpu / 1e9 / (count * (double) frameBytes / 1e9));
    }

    private static long cpuNs(Set<Long> ids) {
        var bean = ManagementFactory.getThreadMXBean();
        return ids.stream()
                .mapToLong(bean::getThreadCpuTime)
                .filter(ns -> ns > 0)
                .sum();
    }

    /// Closed-loop load: sends a request for each response. The response to a large frame has 4 bytes.
    private static void load(
            InetSocketAddress address, int inFlight, int frameBytes, boolean large, AtomicLong responseCount) {
        int responseBytes = large ? 8 : frameBytes;
        var requests = ByteBuffer.allocateDirect(inFlight * frameBytes);
        for (int i = 0; i < inFlight; i++) requests.putInt(i * frameBytes, frameBytes - 4);
        var responses = ByteBuffer.allocateDirect(64 << 10);
        try (var socket = SocketChannel.open(address)) {
            while (requests.hasRemaining()) socket.write(requests);
            long receivedBytes = 0;
            while (!Thread.interrupted()) {
                int read = socket.read(responses.clear());
                if (read < 0) throw new IOException("closed");
                int completeFrames = (int) ((receivedBytes + read) / responseBytes - receivedBytes / responseBytes);
                receivedBytes += read;
                responseCount.addAndGet(completeFrames);
                requests.clear().limit(completeFrames * frameBytes);
                while (requests.hasRemaining()) socket.write(requests);
            }
        } catch (java.nio.channels.ClosedByInterruptException e) {
            // the measurement is over
        } catch (IOException e) {
            System.out.println("load: " + e);
        }
    }

    /// Responds with the same bytes.
    private static final class Echo implements FrameHandler {
        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            var bytes = frame.bytes();
            int size = bytes.remaining();
            var response = ByteBuffer.allocate(4 + size);
            response.putInt(0, size).put(4, bytes, 0, size);
            frame.release();
            return Promise.completed(OutboundFrame.of(response));
        }

        @Override
        public void onClosed(Connection connection) {}
    }

    /// Responds with 4 bytes at the end of the iteration, as a log would.
    private static final class Sink implements FrameHandler {
        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            var promise = new Promise<OutboundFrame>();
            int size = frame.bytes().remaining();
            connection.loop().atIterationEnd(() -> {
                frame.release();
                promise.complete(OutboundFrame.of(
                        ByteBuffer.allocate(8).putInt(4).putInt(size).flip()));
            });
            return promise;
        }

        @Override
        public void onClosed(Connection connection) {}
    }

    /// Selector threads that send back the bytes they read, or 8 bytes for each `sinkBytes`.
    private static final class Bare implements AutoCloseable {
        private final ServerSocketChannel server = ServerSocketChannel.open();
        private final ArrayList<Selector> selectors = new ArrayList<>();
        private volatile boolean stopping;

        Bare(int count, int sinkBytes) throws IOException {
            server.bind(ANY);
            for (int i = 0; i < count; i++) {
                var selector = Selector.open();
                selectors.add(selector);
                Thread.ofPlatform().daemon().start(() -> serve(selector, sinkBytes));
            }
            Thread.ofPlatform().daemon().start(this::accept);
        }

        InetSocketAddress address() throws IOException {
            return (InetSocketAddress) server.getLocalAddress();
        }

        private void accept() {
            try {
                for (int i = 0; !stopping; i++) {
                    var socket = server.accept();
                    socket.configureBlocking(false);
                    socket.setOption(java.net.StandardSocketOptions.TCP_NODELAY, true);
                    socket.register(selectors.get(i % selectors.size()), SelectionKey.OP_READ, new long[1]);
                    selectors.get(i % selectors.size()).wakeup();
                }
            } catch (IOException e) {
                if (!stopping) System.out.println("bare: " + e);
            }
        }

        private void serve(Selector selector, int sinkBytes) {
            var buffer = ByteBuffer.allocateDirect(256 << 10);
            try {
                while (!stopping) selector.select(key -> respond(key, buffer, sinkBytes));
            } catch (IOException e) {
                System.out.println("bare: " + e);
            }
        }

        private static void respond(SelectionKey key, ByteBuffer buffer, int sinkBytes) {
            var socket = (SocketChannel) key.channel();
            try {
                int read = socket.read(buffer.clear());
                if (read < 0) {
                    socket.close();
                    return;
                }
                buffer.flip();
                if (sinkBytes > 0) {
                    var total = (long[]) key.attachment();
                    int completeFrames = (int) ((total[0] + read) / sinkBytes - total[0] / sinkBytes);
                    total[0] += read;
                    buffer.clear().limit(8 * completeFrames);
                }
                while (buffer.hasRemaining()) socket.write(buffer);
            } catch (IOException e) {
                key.cancel();
            }
        }

        @Override
        public void close() throws IOException {
            stopping = true;
            server.close();
            selectors.forEach(Selector::wakeup);
        }
    }
}
