package io.millrace.http.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/// What a connection is read from and written to.
///
/// @param timed limits the time to read from `in`
/// @param tls   encrypts the connection; null for plain HTTP
record SocketStreams(
        InputStream in,
        OutputStream out,
        TimedInput timed,
        @Nullable TlsStreams tls) {

    static SocketStreams plain(TimedStreams streams) {
        return new SocketStreams(streams.in(), streams.out(), streams.in(), null);
    }

    boolean isEncrypted() {
        return tls != null;
    }

    /// The distinguished name in the client's certificate; empty without one.
    String certificateName() {
        return tls == null ? "" : tls.certificateName();
    }

    /// Tells the client that nothing follows. It can go on sending.
    void endOutput(Socket socket) throws IOException {
        if (socket.isOutputShutdown()) return;
        if (tls != null) tls.endOutput();
        socket.shutdownOutput();
    }
}
