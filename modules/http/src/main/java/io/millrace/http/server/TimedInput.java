package io.millrace.http.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Reads from a socket until a deadline: a client that sends one byte at a time cannot extend it. [HttpListener] ends
/// reads that are blocked then. A timeout of the socket would cost a timer for each read.
final class TimedInput extends BlockInput {

    private final Socket socket;
    private final InputStream in;

    /// This and the following are read by the thread that looks for blocked reads.
    private volatile long deadlineNs;

    private volatile boolean isReading;

    /// The next byte, or -1 for the end, if [#readAhead] has asked for it.
    private @Nullable CompletableFuture<Integer> ahead;

    TimedInput(Socket socket) throws IOException {
        this.socket = socket;
        this.in = socket.getInputStream();
    }

    /// Reads fail when this time has passed.
    void setTimeout(Duration timeout) {
        deadlineNs = System.nanoTime() + timeout.toNanos();
    }

    private void requireTime() throws SocketTimeoutException {
        if (System.nanoTime() - deadlineNs >= 0) throw new SocketTimeoutException("the client is too slow");
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        requireTime();
        isReading = true;
        int count;
        try {
            count = ahead == null ? in.read(target, offset, length) : takeAhead(ahead, target, offset);
        } finally {
            isReading = false;
        }
        if (count < 0) requireTime(); // perhaps it is the end because of the deadline
        return count;
    }

    /// Waits on another thread for the next byte, which the next read returns. The result completes when that byte
    /// is there, or the connection has ended.
    CompletableFuture<?> readAhead() {
        if (ahead != null) return ahead;
        var next = new CompletableFuture<Integer>();
        Thread.ofVirtual().name("http-read-ahead").start(() -> next.complete(readByte()));
        ahead = next;
        return next;
    }

    private int readByte() {
        try {
            return in.read();
        } catch (IOException e) {
            HttpConnection.LOG.trace("{} has ended during a request", socket, e);
            return -1;
        }
    }

    private int takeAhead(CompletableFuture<Integer> next, byte[] target, int offset) throws IOException {
        int value;
        try {
            value = next.get();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the server stops");
        } catch (ExecutionException e) {
            throw new IOException(e);
        }
        ahead = null;
        if (value < 0) return -1;
        target[offset] = (byte) value;
        return 1;
    }

    /// Ends the current read if its deadline has passed. Any thread.
    void endIfBlocked(long nowNs) {
        if (!isReading || nowNs - deadlineNs < 0) return;
        try {
            socket.shutdownInput();
        } catch (IOException e) {
            HttpConnection.LOG.trace("{} has closed the connection meanwhile", socket, e);
        }
    }
}
