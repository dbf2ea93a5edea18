package io.millrace.http.server;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/// Reads the lines and the bytes of requests. It has no buffer while a request may wait ([#releaseBuffer]), nor before
/// the first one.
final class ConnectionInput extends InputStream {

    private static final int BUFFER_BYTES = 8 << 10;
    private static final byte[] EMPTY = new byte[0];

    private final InputStream in;
    private byte[] buffer = EMPTY;
    private int position;
    private int end;

    ConnectionInput(InputStream in) {
        this.in = in;
    }

    boolean hasBuffered() {
        return position < end;
    }

    /// Waits for the first byte of a request. False at the end of the connection.
    boolean awaitRequest() throws IOException {
        if (hasBuffered()) return true;
        if (buffer.length > 0) return fill();
        int first = in.read();
        if (first < 0) return false;
        buffer = new byte[BUFFER_BYTES];
        buffer[0] = (byte) first;
        position = 0;
        end = 1;
        return true;
    }

    /// Frees the buffer if everything in it was read. Call it before a request may wait.
    void releaseBuffer() {
        if (hasBuffered()) return;
        buffer = EMPTY;
        position = 0;
        end = 0;
    }

    /// Reads a line that ends with CR LF, and returns it without these. The characters are those of ISO-8859-1.
    ///
    /// @throws MalformedRequestException when it is longer than `maxLength`, or ends without CR
    String readLine(int maxLength) throws IOException, MalformedRequestException {
        var earlier = new ByteArrayOutputStream(0);
        while (true) {
            for (int i = position; i < end; i++) {
                if (buffer[i] != '\n') continue;
                var rest = new String(buffer, position, i - position, StandardCharsets.ISO_8859_1);
                position = i + 1;
                var line = earlier.size() == 0 ? rest : earlier.toString(StandardCharsets.ISO_8859_1) + rest;
                if (line.length() > maxLength + 1) throw tooLong();
                if (!line.endsWith("\r")) throw new MalformedRequestException(400, "a line does not end with CR LF");
                return line.substring(0, line.length() - 1);
            }
            earlier.write(buffer, position, end - position);
            position = end;
            if (earlier.size() > maxLength + 1) throw tooLong();
            if (!fill()) throw new EOFException("the client has closed the connection in a request");
        }
    }

    private static MalformedRequestException tooLong() {
        return new MalformedRequestException(431, "the headers are too long");
    }

    private boolean fill() throws IOException {
        if (buffer.length == 0) buffer = new byte[BUFFER_BYTES];
        position = 0;
        end = Math.max(0, in.read(buffer, 0, buffer.length));
        return end > 0;
    }

    @Override
    public int read() throws IOException {
        return hasBuffered() || fill() ? buffer[position++] & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) return 0;
        if (!hasBuffered()) {
            if (length >= BUFFER_BYTES) return in.read(target, offset, length);
            if (!fill()) return -1;
        }
        int count = Math.min(length, end - position);
        System.arraycopy(buffer, position, target, offset, count);
        position += count;
        return count;
    }
}
