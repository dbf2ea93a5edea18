package io.millrace.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/// Reads and writes the bytes of a socket, encrypted or not. Never blocks.
sealed interface Transport permits Transport.Plain, TlsTransport {

    /// Reads the available bytes, as many as fit into `target`; -1 at the end of the stream.
    int read(ByteBuffer target) throws IOException;

    /// Reads the available bytes into the two buffers, one after the other (scattering read).
    int read(ByteBuffer[] target) throws IOException;

    /// Writes as much as the socket accepts.
    int write(ByteBuffer source) throws IOException;

    /// How much to gather for one [#write]. What the socket does not accept has to be copied again.
    default int maxGatheredBytes() {
        return Integer.MAX_VALUE;
    }

    void close() throws IOException;

    /// Sends what [#hasUnsentBytes] is about. Returns whether nothing of it is left.
    default boolean flush() throws IOException {
        return true;
    }

    /// Whether bytes that were written here still wait for the socket. Until they are sent, nothing more is
    /// accepted.
    default boolean hasUnsentBytes() {
        return false;
    }

    /// Whether the next read may return bytes even if the socket has none.
    default boolean hasReadableBytes() {
        return false;
    }

    /// Whether reading has to wait for something else than the socket.
    default boolean isReadPaused() {
        return false;
    }

    /// The number of received bytes that no read has returned yet.
    default int heldBytes() {
        return 0;
    }

    /// Whether the peer can send requests: there is no handshake, or it is complete.
    default boolean isEstablished() {
        return true;
    }

    /// The distinguished name in the certificate of the peer; empty if it has none.
    default String certificateName() {
        return "";
    }

    /// See [Connection#certificateIssuer].
    default String certificateIssuer() {
        return "";
    }

    /// Without encryption; file regions are sent with `sendfile`.
    record Plain(SocketChannel socket) implements Transport {

        @Override
        public int read(ByteBuffer target) throws IOException {
            return socket.read(target);
        }

        @Override
        public int read(ByteBuffer[] target) throws IOException {
            return (int) socket.read(target);
        }

        @Override
        public int write(ByteBuffer source) throws IOException {
            return socket.write(source);
        }

        /// Sends as much of a file region as the socket accepts.
        int send(OutboundFrame.FileRegion region) throws IOException {
            return region.transferTo(socket);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
