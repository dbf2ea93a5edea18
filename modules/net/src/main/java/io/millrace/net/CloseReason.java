package io.millrace.net;

import java.util.Locale;
import org.slf4j.event.Level;

/// Why a connection was closed, and the level of the log line about it. The names are values of the metric's label
/// `reason`, so they must not be changed.
enum CloseReason {
    /// The peer closed it.
    PEER(Level.DEBUG),
    /// It had no traffic for [NetLimits#idleTimeout].
    IDLE(Level.DEBUG),
    /// Its listener was closed, or the event loops are shutting down.
    LISTENER(Level.DEBUG),
    /// Its handler or owner called `close`.
    ASKED(Level.INFO),
    /// The peer closed it while this node was frozen or fenced, and its requests were dropped.
    ABANDONED(Level.INFO),
    /// Reading, writing or setting up the socket failed.
    IO(Level.WARN),
    /// A frame was larger than the limit, or is none: the client speaks TLS or HTTP.
    FRAME_SIZE(Level.WARN),
    /// A partly received frame made no progress for [NetLimits#frameStallTimeout].
    FRAME_STALLED(Level.WARN),
    /// The peer did not read its responses for [NetLimits#idleTimeout].
    ANSWERS_STALLED(Level.WARN),
    /// The handler rejected a frame as malformed.
    BAD_REQUEST(Level.WARN),
    /// The handler, or this module, threw an unexpected exception.
    FAILURE(Level.WARN),
    /// The TLS handshake or a TLS record failed, or the client does not use TLS and the listener does.
    TLS(Level.WARN),
    /// There were [NetLimits#maxConnections] already.
    TOO_MANY(Level.WARN),
    /// There were [NetLimits#maxConnectionsPerIp] from its address already.
    TOO_MANY_FROM_ADDRESS(Level.WARN),
    /// Its client had not logged in, and others needed its place or its memory, see [UnknownClients].
    MADE_ROOM(Level.WARN),
    /// More came from its address per second than its quota allows, see [ConnectionRates].
    ABOVE_RATE(Level.WARN);

    private final Level level;

    CloseReason(Level level) {
        this.level = level;
    }

    Level level() {
        return level;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
