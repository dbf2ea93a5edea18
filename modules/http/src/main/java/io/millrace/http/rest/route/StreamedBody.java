package io.millrace.http.rest.route;

import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/// The body of a response that is created while it is sent, or that has to know whether it was sent. It is always
/// closed, also if it was never written.
public interface StreamedBody extends AutoCloseable {

    /// @throws IOException when the client has gone
    void writeTo(OutputStream out) throws IOException;

    @Override
    void close();

    /// A buffer for what is too large for [#send]. It sends its first byte in the same way.
    static OutputStream buffered(OutputStream out) {
        var inTwoParts = new FilterOutputStream(out) {
            private boolean hasSent;

            @Override
            public void write(byte[] bytes, int first, int length) throws IOException {
                int head = hasSent ? 0 : Math.min(1, length);
                if (head > 0) {
                    out.write(bytes, first, head);
                    out.flush();
                    hasSent = true;
                }
                out.write(bytes, first + head, length - head);
            }
        };
        return new BufferedOutputStream(inTwoParts, 32 << 10);
    }

    /// Sends bytes to a client that may have gone. It refuses the first part, and then the second one fails.
    static void send(OutputStream out, byte[] bytes) throws IOException {
        out.write(bytes, 0, 1);
        out.flush();
        out.write(bytes, 1, bytes.length - 1);
        out.flush();
    }
}
