package io.millrace.net;

/// Receives the events of an outbound connection. Called on the connection's loop, never from within
/// [Dialer#dial].
public interface DialHandler {

    /// Whose memory the connection uses; always the same.
    default Traffic traffic() {
        return Traffic.CLIENTS;
    }

    /// The connection is open.
    void onOpened();

    /// A complete frame was received, here without its 4-byte size. The bytes stay valid and in place until
    /// `frame.release()`, which the handler calls exactly once, on any thread.
    ///
    /// An exception closes the connection, as in [FrameHandler#onFrame].
    void onFrame(Frame frame);

    /// The connection has closed, or could not be opened. Called once for each call of [Dialer#dial], as the last
    /// event.
    ///
    /// @param details for the log
    void onEnded(EndReason reason, String details);

    /// How an outbound connection ended.
    enum EndReason {
        /// Connection refused: the host is up, and no process listens on that port.
        REFUSED,
        /// The connection could not be opened for another reason, or not within the timeout.
        UNREACHABLE,
        /// It was open before, or the attempt was ended by [OutboundConnection#close].
        CLOSED
    }
}
