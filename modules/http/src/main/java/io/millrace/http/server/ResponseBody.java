package io.millrace.http.server;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The body of a response. Data is buffered until [#flush] or [#close].
final class ResponseBody extends OutputStream {

    /// How the client finds the end of a body.
    enum Framing {

        /// The response to HEAD, for example: what a handler writes is not sent.
        NO_BODY,
        CONTENT_LENGTH,
        CHUNKED,

        /// For HTTP/1.0.
        CONNECTION_CLOSE
    }

    private static final byte[] LINE_END = {'\r', '\n'};
    private static final byte[] LAST_CHUNK = {'0', '\r', '\n', '\r', '\n'};

    /// Null when the body is closed, so that its buffer can be freed.
    private @Nullable OutputStream out;

    private final Framing framing;
    private long remaining;

    /// @param out    the connection, buffered
    /// @param length in bytes, for CONTENT_LENGTH
    ResponseBody(OutputStream out, Framing framing, long length) {
        this.out = out;
        this.framing = framing;
        this.remaining = length;
    }

    private OutputStream open() throws IOException {
        if (out == null) throw new IOException("the response is closed");
        return out;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        var connection = open();
        if (length == 0) return;
        switch (framing) {
            case NO_BODY -> {}
            case CONNECTION_CLOSE -> connection.write(source, offset, length);
            case CHUNKED -> {
                connection.write(Integer.toHexString(length).getBytes(StandardCharsets.ISO_8859_1));
                connection.write(LINE_END);
                connection.write(source, offset, length);
                connection.write(LINE_END);
            }
            case CONTENT_LENGTH -> {
                if (length > remaining) throw new IOException("the body is longer than its Content-Length");
                connection.write(source, offset, length);
                remaining -= length;
            }
        }
    }

    @Override
    public void flush() throws IOException {
        open().flush();
    }

    @Override
    public void close() throws IOException {
        var connection = out;
        if (connection == null) return;
        out = null;
        if (framing == Framing.CHUNKED) connection.write(LAST_CHUNK);
        connection.flush();
        if (framing == Framing.CONTENT_LENGTH && remaining > 0)
            throw new IOException("the body is %d bytes shorter than its Content-Length".formatted(remaining));
    }
}
