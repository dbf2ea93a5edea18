package io.millrace.acceptance;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/// A TCP proxy that cuts each connection to a broker after a random number of bytes in either direction, to test
/// retries. Data in flight is lost in one direction or in both.
final class FaultyProxy implements AutoCloseable {

    private static final int MAX_BYTES_TO_BROKER = 120_000;
    private static final int MAX_BYTES_TO_CLIENT = 3_000;

    private final ServerSocket serverSocket;
    private final Random random;
    private final AtomicInteger cuts = new AtomicInteger();
    private volatile int target;
    private volatile boolean isCutting = true;

    FaultyProxy(long seed) {
        try {
            serverSocket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
        random = new Random(seed);
    }

    int port() {
        return serverSocket.getLocalPort();
    }

    /// Starts to forward connections to this port of the loopback address.
    void forwardTo(int port) {
        target = port;
        Thread.ofVirtual().start(this::acceptConnections);
    }

    /// How many connections were cut.
    int cuts() {
        return cuts.get();
    }

    /// Stops cutting; connections are still forwarded.
    void stopCutting() {
        isCutting = false;
    }

    @Override
    public void close() throws IOException {
        serverSocket.close();
    }

    private void acceptConnections() {
        while (!serverSocket.isClosed()) {
            Socket client;
            try {
                client = serverSocket.accept();
            } catch (IOException closed) {
                return;
            }
            try {
                var broker = new Socket(InetAddress.getLoopbackAddress(), target);
                // One connection in four lasts longer, so that more requests are in flight when it is cut.
                int factor = random.nextInt(4) == 0 ? 5 : 1;
                int toBroker = 500 + random.nextInt(MAX_BYTES_TO_BROKER * factor);
                int toClient = 300 + random.nextInt(MAX_BYTES_TO_CLIENT * factor);
                boolean abrupt = random.nextBoolean();
                Thread.ofVirtual().start(() -> forward(client, broker, toBroker, abrupt));
                Thread.ofVirtual().start(() -> forward(broker, client, toClient, abrupt));
            } catch (IOException brokerIsDown) {
                closeSocket(client, false);
            }
        }
    }

    /// Forwards bytes until one side closes its connection or more than `budget` bytes have arrived.
    private void forward(Socket from, Socket to, int budget, boolean abrupt) {
        var bytes = new byte[8_192];
        int remaining = budget;
        try {
            while (true) {
                int count = from.getInputStream().read(bytes);
                if (count < 0) break;
                if (isCutting && count > remaining) {
                    to.getOutputStream().write(bytes, 0, remaining);
                    cuts.incrementAndGet();
                    break;
                }
                to.getOutputStream().write(bytes, 0, count);
                remaining -= count;
            }
        } catch (IOException otherDirectionEnded) {
            // so end this direction as well
        }
        closeSocket(from, abrupt);
        closeSocket(to, abrupt);
    }

    private static void closeSocket(Socket socket, boolean abrupt) {
        try (socket) {
            // Send RST instead of FIN: data that was not read yet is discarded.
            if (abrupt) socket.setSoLinger(true, 0);
        } catch (IOException alreadyClosed) {
            // nothing left to do
        }
    }
}
