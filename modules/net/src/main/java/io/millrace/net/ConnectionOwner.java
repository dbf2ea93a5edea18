package io.millrace.net;

import java.nio.ByteBuffer;

/// Receives the frames and the end of a [SocketConnection]: the [Acceptor] of an inbound connection, the
/// [Connector] of an outbound one. Called on the connection's loop.
sealed interface ConnectionOwner permits Acceptor, Connector {

    /// For logs and metrics: the name of the listener, or the purpose of the outbound connection.
    String name();

    /// Whose memory its connections use.
    Traffic traffic();

    /// See [FrameHandler#pipelineOf].
    default int pipelineOf(ByteBuffer frameStart) {
        return 0;
    }

    /// A complete frame was received.
    void onFrame(SocketConnection connection, ReceivedFrame frame);

    /// The connection is being closed: release its share of the connection limits. Called before the socket
    /// closes.
    void onClosing(SocketConnection connection);

    /// The connection is closed. The last call for it, in a task of its own.
    void onClosed(SocketConnection connection, String details);
}
