package io.millrace.acceptance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.IntPredicate;

/// A TCP proxy on the loopback address that delays the bytes in both directions, as a long line does.
final class DelayingProxy implements AutoCloseable {

    /// For each direction of a connection; then the proxy stops reading.
    private static final int MAX_CHUNKS = 1_024;

    /// @param bytes empty at the end of the stream
    private record Chunk(long dueNs, ByteBuffer bytes) {}

    private final ServerSocket listener;
    private final long oneWayNs;

    /// Set by the test, and read by the threads of new connections.
    private volatile int target;

    /// Set by the test, and read by the threads of all connections. Guarded by `this`.
    private IntPredicate isHeld = _ -> false;

    DelayingProxy(Duration roundTrip) throws IOException {
        listener = new ServerSocket(Ports.free(), 50, InetAddress.getLoopbackAddress());
        oneWayNs = roundTrip.toNanos() / 2;
        Thread.ofVirtual().start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /// New connections go to this port.
    void forwardTo(int port) {
        target = port;
    }

    /// Holds back the bytes of the connections from these ports, as a line does that drops all packets.
    synchronized void hold(IntPredicate clientPorts) {
        isHeld = clientPorts;
        notifyAll();
    }

    private synchronized void awaitRelease(int clientPort) throws InterruptedException {
        while (isHeld.test(clientPort)) wait();
    }

    /// A listener for a broker that advertises this proxy.
    BrokerSetup.Detour newDetour() {
        return new BrokerSetup.Detour(Ports.free(), port());
    }

    private void accept() {
        try {
            while (true) {
                var client = listener.accept();
                Thread.ofVirtual().start(() -> serve(client));
            }
        } catch (IOException e) {
            if (!listener.isClosed()) throw new UncheckedIOException(e);
        }
    }

    private void serve(Socket client) {
        try (client;
                var broker = new Socket(InetAddress.getLoopbackAddress(), target)) {
            Thread.ofVirtual().start(() -> copy(client, broker, client.getPort()));
            copy(broker, client, client.getPort());
        } catch (IOException _) {
            // The broker is down, which the client learns from the closed connection.
        }
    }

    private void copy(Socket from, Socket to, int clientPort) {
        var line = new ArrayBlockingQueue<Chunk>(MAX_CHUNKS);
        var reader = Thread.ofVirtual().start(() -> fill(line, from));
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (var chunk = line.take(); chunk.bytes().hasRemaining(); chunk = line.take()) {
                Thread.sleep(Duration.ofNanos(chunk.dueNs() - System.nanoTime()));
                awaitRelease(clientPort);
                Channels.newChannel(to.getOutputStream()).write(chunk.bytes());
            }
        } catch (IOException | InterruptedException _) {
            reader.interrupt(); // the other direction has ended
        }
    }

    private void fill(BlockingQueue<Chunk> line, Socket from) {
        var buffer = new byte[64 << 10];
        try {
            int count;
            do {
                count = read(from, buffer);
                line.put(new Chunk(System.nanoTime() + oneWayNs, ByteBuffer.wrap(Arrays.copyOf(buffer, count))));
            } while (count > 0);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns 0 if the connection is closed or broken.
    private static int read(Socket from, byte[] buffer) {
        try {
            return Math.max(0, from.getInputStream().read(buffer));
        } catch (IOException _) {
            return 0;
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        hold(_ -> false);
    }
}
