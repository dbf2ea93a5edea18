package io.millrace.net;

import io.millrace.model.system.Errno;
import java.io.IOException;
import javax.net.ssl.SSLException;

/// Why a connection is closed.
///
/// @param details for the log; may contain what the other side has sent
record ClosingCause(CloseReason reason, String details) {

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
