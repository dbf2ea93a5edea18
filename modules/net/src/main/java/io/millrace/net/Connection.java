package io.millrace.net;

import io.millrace.model.Requester;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// An accepted connection, as its [FrameHandler] sees it.
public interface Connection {

    /// Unique within this process, and higher for connections accepted later.
    long id();

    /// The loop that owns the connection.
    Loop loop();

    InetSocketAddress remoteAddress();

    InetSocketAddress localAddress();

    /// The name of the listener that accepted it.
    String listenerName();

    /// The distinguished name in the certificate of the client (RFC 2253). Empty if it has none, or if the
    /// listener has no TLS. Known at the first frame. Loop thread only.
    default String certificateName() {
        return "";
    }

    /// The same for the issuer of that certificate.
    default String certificateIssuer() {
        return "";
    }

    /// The object that the handler attached last. Loop thread only.
    @Nullable
    Object attachment();

    /// Stores an object for the handler, in place of the one before. Loop thread only.
    void attach(Object attachment);

    /// Who waits for the frame that is being handled. Loop thread only, during [FrameHandler#onFrame].
    default Requester requester() {
        return Requester.NODE;
    }

    /// Whether either side has closed the connection, also if its loop has not noticed that. Any thread.
    default boolean hasEnded() {
        return false;
    }

    /// Sends a frame that is no response, after the responses to the requests received so far. The caller limits
    /// how much is unsent. Loop thread only.
    default void send(OutboundFrame frame) {
        throw new UnsupportedOperationException("this is no connection over a network");
    }

    /// Encrypts the connection, after the responses to the requests received so far. The client does the same when
    /// it has received them ([OutboundConnection#encrypt]). Loop thread only.
    ///
    /// Neither end knows who the other one is: they have to prove that they share a secret and have the same
    /// [#keyingMaterial].
    default void encrypt() {
        throw new UnsupportedOperationException("this is no connection over a network");
    }

    /// Bytes that the two ends of an encrypted connection have in common, and that no other connection has
    /// (RFC 9266). Loop thread only, after a frame was received that the client has sent encrypted.
    default byte[] keyingMaterial() {
        throw new UnsupportedOperationException("this is no connection over a network");
    }

    /// Sets the largest frame that the connection accepts; a larger one closes it. Loop thread only.
    ///
    /// A handler lowers it until the client has logged in. Meanwhile the connection may be closed if others
    /// need its place or its memory.
    ///
    /// @param maxBytes without the size field; capped by [NetLimits#maxFrameBytes]
    void setMaxFrameBytes(int maxBytes);

    /// Reads no further requests for this time, but at most for 20 seconds: then the next request can decide again.
    /// Requests that were received are still handled, and responses are sent. A shorter time than what remains of
    /// an earlier call has no effect. A connection between nodes, or within one, ignores it. Loop thread only.
    default void pauseRequests(long durationNs) {}

    /// Says which client the connection belongs to. Connections of the same client share its turns, so that it
    /// cannot delay others by having many. Before the first call, connections from the same address are one client.
    /// A connection between nodes takes turns by itself. Loop thread only.
    ///
    /// @param client compared with `equals`
    default void setClient(Object client) {}

    /// Closes the connection when the requests received so far are answered. Nothing more is read. Loop thread
    /// only.
    ///
    /// @param details for the log
    void closeAfterResponses(String details);

    /// A request that expects no response (acks=0) was refused. As in Kafka, only the end of the connection can tell
    /// the client. If the client would not notice it, the connection stays open. Loop thread only.
    ///
    /// @param details for the log
    default void onUnansweredRefusal(String details) {
        closeAfterResponses(details);
    }

    /// The client should ask another node. Many clients do so only when their connection ends, so it is closed after
    /// the response to the current request. Does nothing if the client has no such choice. Loop thread only.
    ///
    /// @param details for the log
    default void sendElsewhere(String details) {}

    /// Closes the connection of a client that is to connect again, and to repeat the requests that were not read.
    /// It has the time to read all responses first. Does nothing without a network. Loop thread only.
    ///
    /// @param details for the log
    default void askToReconnect(String details) {}

    /// Closes the connection and drops unsent responses. Any thread; later calls do nothing.
    ///
    /// @param details for the log
    void close(String details);
}
