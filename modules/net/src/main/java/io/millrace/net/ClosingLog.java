package io.millrace.net;

import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs why connections are closed. A cause that repeats, because the other side tries again and again, is logged once
/// per address and interval.
final class ClosingLog {

    private static final Logger LOG = LoggerFactory.getLogger(ClosingLog.class);

    private static final int MAX_CHARS = 500;

    private ClosingLog() {}

    /// @param cause may contain what the other side has sent, so it is cut
    static void write(
            SelectorDriver driver, Connection connection, boolean isOutbound, CloseReason reason, String cause) {
        var details = cause.length() <= MAX_CHARS ? cause : cause.substring(0, MAX_CHARS) + "...";
        // connections that this node opened, it also closes in the course of its work
        boolean isOwnWork = isOutbound && reason == CloseReason.ASKED;
        var repeated = isRefusal(reason, isOutbound)
                ? driver.reportCause(connection.remoteAddress().getAddress(), details)
                : OptionalLong.of(0);
        if (isOwnWork || repeated.isEmpty()) LOG.debug("connection {} closed: {}", connection, details);
        else if (repeated.getAsLong() == 0) driver.log(LOG, reason, "connection {} closed: {}", connection, details);
        else
            driver.log(
                    LOG,
                    reason,
                    "connection {} closed: {}; {} more since the last line about that",
                    connection,
                    details,
                    repeated.getAsLong());
    }

    /// Whether the other side will probably try again and again.
    private static boolean isRefusal(CloseReason reason, boolean isOutbound) {
        return switch (reason) {
            case PEER, IDLE, LISTENER, FAILURE -> false;
            case TLS, FRAME_SIZE -> true;
            default -> !isOutbound;
        };
    }
}
