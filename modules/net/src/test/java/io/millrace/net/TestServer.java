package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Clock;
import io.millrace.model.Promise;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Event loops with one listener for clients, whose handler is a function, and access to their metrics.
final class TestServer implements AutoCloseable {

    static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    final TestMetrics metrics = new TestMetrics();
    final AtomicInteger opened = new AtomicInteger();
    final Queue<Connection> closed = new ConcurrentLinkedQueue<>();
    final EventLoopGroup loops;
    final Listener listener;

    TestServer(int count, NetLimits limits, BiFunction<Connection, Frame, Promise<OutboundFrame>> onFrame) {
        this(count, limits, TestClock.REAL, onFrame);
    }

    TestServer(
            int count, NetLimits limits, Clock clock, BiFunction<Connection, Frame, Promise<OutboundFrame>> onFrame) {
        this(count, limits, clock, onFrame, null);
    }

    /// @param tls null for connections without TLS
    TestServer(
            int count,
            NetLimits limits,
            Clock clock,
            BiFunction<Connection, Frame, Promise<OutboundFrame>> onFrame,
            @Nullable TlsEngineFactory tls) {
        loops = EventLoopGroup.start(count, clock, limits, metrics);
        try {
            var handler = new FrameHandler() {
                @Override
                public void onOpened(Connection connection) {
                    opened.incrementAndGet();
                }

                @Override
                public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
                    return onFrame.apply(connection, frame);
                }

                @Override
                public void onClosed(Connection connection) {
                    closed.add(connection);
                }
            };
            listener = loops.listenForClients(ANY, "test", handler, tls, new ConnectionRates(Integer.MAX_VALUE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The handler of another listener that responds to each frame with its own bytes.
    static final class Echo implements FrameHandler {

        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            return echo(frame);
        }

        @Override
        public void onClosed(Connection connection) {}
    }

    /// Responds to a frame with its own bytes.
    static Promise<OutboundFrame> echo(Frame frame) {
        var bytes = frame.bytes();
        var answer = ByteBuffer.allocate(4 + bytes.remaining());
        answer.putInt(bytes.remaining()).put(bytes).flip();
        frame.release();
        return Promise.completed(OutboundFrame.of(answer));
    }

    static OutboundFrame response(int number) {
        return OutboundFrame.of(ByteBuffer.allocate(8).putInt(4).putInt(number).flip());
    }

    Peer connect() throws IOException {
        return new Peer(listener.address(), 0);
    }

    long closedFor(CloseReason reason) {
        return metrics.value("millrace_connections_closed_total", "reason", reason.label());
    }

    long received() {
        return metrics.value("millrace_net_received_bytes_total");
    }

    long requestMemory() {
        return metrics.value("millrace_request_memory_bytes");
    }

    long open() {
        return metrics.value("millrace_connections_open", "listener", "test");
    }

    /// Waits until every loop has run a few iterations.
    void runIterations() throws InterruptedException {
        for (int round = 0; round < 4; round++) {
            var done = new CountDownLatch(loops.loopCount());
            for (int i = 0; i < loops.loopCount(); i++) {
                var loop = loops.get(i);
                loop.execute(() -> loop.schedule(0, done::countDown));
            }
            assertTrue(done.await(20, TimeUnit.SECONDS), "a loop does not respond");
        }
    }

    static void await(String what, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadlineNs, () -> "timed out waiting for: " + what);
            LockSupport.parkNanos(200_000);
        }
    }

    @Override
    public void close() {
        loops.close();
    }

    /// A blocking client, with a timeout for reads.
    static final class Peer implements AutoCloseable {

        final Socket socket;
        final DataInputStream in;
        final DataOutputStream out;

        Peer(InetSocketAddress address, int receiveBuffer) throws IOException {
            this(connect(new Socket(), address, receiveBuffer));
        }

        /// @param socket connected
        Peer(Socket socket) throws IOException {
            this.socket = socket;
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(20_000);
            in = new DataInputStream(socket.getInputStream());
            out = new DataOutputStream(socket.getOutputStream());
        }

        private static Socket connect(Socket socket, InetSocketAddress address, int receiveBuffer) throws IOException {
            if (receiveBuffer > 0) socket.setReceiveBufferSize(receiveBuffer);
            socket.connect(address);
            return socket;
        }

        void send(byte[] frame) throws IOException {
            out.write(ByteBuffer.allocate(4 + frame.length)
                    .putInt(frame.length)
                    .put(frame)
                    .array());
        }

        /// Sends a frame of 4 bytes.
        void send(int number) throws IOException {
            send(ByteBuffer.allocate(4).putInt(number).array());
        }

        byte[] receive() throws IOException {
            return in.readNBytes(in.readInt());
        }

        int receiveNumber() throws IOException {
            return ByteBuffer.wrap(receive()).getInt();
        }

        /// Waits until the connection is closed or reset.
        boolean isEnded() {
            try {
                in.transferTo(OutputStream.nullOutputStream());
                return true;
            } catch (java.net.SocketTimeoutException e) {
                return false;
            } catch (IOException e) {
                return true;
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
