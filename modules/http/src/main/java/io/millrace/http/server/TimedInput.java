package io.millrace.http.server;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;

/// Reads from a socket until a deadline: a client that sends one byte at a time cannot extend it. [HttpListener] ends
/// reads that are blocked then. A timeout of the socket would cost a timer for each read.
final class TimedInput extends BlockInput {

    private final Socket socket;
    private final InputStream in;

    /// This and the following are read by the thread that looks for blocked reads.
    private volatile long deadlineNs;

    private volatile boolean isReading;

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
            count = in.read(target, offset, length);
        } finally {
            isReading = false;
        }
        if (count < 0) requireTime(); // perhaps it is the end because of the deadline
        return count;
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
