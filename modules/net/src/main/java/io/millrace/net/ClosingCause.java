package io.millrace.net;

import io.millrace.model.system.Errno;
import java.io.IOException;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/// Why a connection is closed.
///
/// @param details for the log; may contain what the other side has sent
/// @param lingers whether the peer gets time to read the last response. Closing a socket with unread requests
///                resets it, and a client that sees the reset first repeats what was answered
record ClosingCause(CloseReason reason, String details, boolean lingers) {

    private static final long LINGER_NS = 100_000_000;

    ClosingCause(CloseReason reason, String details) {
        this(reason, details, false);
    }

    /// The last response is sent.
    void whenDue(Loop loop, Consumer<ClosingCause> close) {
        if (lingers) loop.schedule(LINGER_NS, () -> close.accept(this));
        else close.accept(this);
    }

    /// Reading or writing has failed.
    static ClosingCause of(IOException failure) {
        if (failure instanceof SSLException)
            return new ClosingCause(CloseReason.TLS, String.valueOf(failure.getMessage()));
        return new ClosingCause(isDisconnect(failure) ? CloseReason.PEER : CloseReason.IO, failure.toString());
    }

    /// Distinguishes a disconnect, which is normal, from a failed read of a file region, which is not. Both are an
    /// [IOException]; only the error of the system tells them apart.
    private static boolean isDisconnect(IOException e) {
        return Errno.isReasonOf(e, Errno.ECONNRESET, Errno.EPIPE);
    }
}
