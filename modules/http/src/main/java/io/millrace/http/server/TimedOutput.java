package io.millrace.http.server;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;

/// Writes to a socket, whose client has to read. [HttpListener] closes the connection if a write takes too long.
final class TimedOutput extends OutputStream {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final Socket socket;
    private final OutputStream out;

    /// Read by the thread that looks for blocked writes; only valid while `isWriting`.
    private volatile long startNs;

    private volatile boolean isWriting;

    TimedOutput(Socket socket) throws IOException {
        this.socket = socket;
        this.out = socket.getOutputStream();
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        startNs = System.nanoTime();
        isWriting = true;
        try {
            out.write(source, offset, length);
        } finally {
            isWriting = false;
        }
    }

    /// Closes the connection if the current write began too long ago. Any thread.
    void closeIfBlocked(long nowNs) {
        if (!isWriting || nowNs - startNs <= LIMIT.toNanos()) return;
        try {
            socket.close();
        } catch (IOException e) {
            HttpConnection.LOG.warn("{} does not read, and its connection cannot be closed", socket, e);
        }
    }
}
