package io.millrace.http.server;

import java.io.EOFException;
import java.io.IOException;

/// The body of a request, and nothing of the next one.
final class RequestBody extends BlockInput {

    private static final int MAX_LINE = 1 << 10;
    private static final int MAX_TRAILERS = 100;
    private static final int MAX_SIZE_DIGITS = 15;

    /// Called before the first read.
    @FunctionalInterface
    interface OnFirstRead {
        void run() throws IOException;
    }

    private final ConnectionInput in;
    private final boolean isChunked;
    private final OnFirstRead onFirstRead;
    private boolean isRead;

    /// Of the chunk, or of the body without chunks.
    private long remaining;

    private boolean isAtEnd;

    /// After a failed read, nothing tells where the body ends and the next request begins.
    private boolean hasFailed;

    /// @param length see [RequestHead#bodyLength]
    RequestBody(ConnectionInput in, long length, OnFirstRead onFirstRead) {
        this.in = in;
        this.isChunked = length == RequestHead.CHUNKED;
        this.remaining = Math.max(0, length);
        this.isAtEnd = length == 0;
        this.onFirstRead = onFirstRead;
    }

    /// Whether the next request can follow.
    boolean isAtEnd() {
        return isAtEnd;
    }

    /// Whether a read has failed, so that no request can follow.
    boolean hasFailed() {
        return hasFailed;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (hasFailed) throw new IOException("an earlier read of the body has failed");
        if (isAtEnd) return -1;
        if (length == 0) return 0;
        try {
            return readPart(target, offset, length);
        } catch (IOException | RuntimeException e) {
            hasFailed = true;
            throw e;
        }
    }

    private int readPart(byte[] target, int offset, int length) throws IOException {
        if (!isRead) {
            isRead = true;
            onFirstRead.run();
            if (isChunked) beginChunk();
            if (isAtEnd) return -1;
        }
        int count = in.read(target, offset, (int) Math.min(length, remaining));
        if (count < 0) throw new EOFException("the client has closed the connection in a body");
        remaining -= count;
        if (remaining == 0 && isChunked) endChunk();
        else isAtEnd = remaining == 0;
        return count;
    }

    private void endChunk() throws IOException {
        if (!readLine().isEmpty()) throw new IOException("a chunk is longer than its size");
        beginChunk();
    }

    private void beginChunk() throws IOException {
        var line = readLine();
        var size = line.split(";", 2)[0].strip(); // extensions may follow
        if (!size.matches("[0-9a-fA-F]{1," + MAX_SIZE_DIGITS + "}")) throw new IOException("a chunk has no valid size");
        remaining = Long.parseLong(size, 16);
        if (remaining > 0) return;
        for (int i = 0; !readLine().isEmpty(); i++)
            if (i == MAX_TRAILERS) throw new IOException("there are too many trailers");
        isAtEnd = true;
    }

    private String readLine() throws IOException {
        try {
            var line = in.readLine(MAX_LINE);
            if (RequestHead.hasControlCharacter(line)) throw new IOException("a line has a control character");
            return line;
        } catch (MalformedRequestException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /// Reads up to `maxBytes` that the handler has left. Returns whether the next request can follow.
    boolean skipRest(long maxBytes) throws IOException {
        var chunk = new byte[isAtEnd ? 0 : 4 << 10];
        long skipped = 0;
        while (!isAtEnd && skipped <= maxBytes) skipped += Math.max(0, read(chunk, 0, chunk.length));
        return isAtEnd;
    }
}
