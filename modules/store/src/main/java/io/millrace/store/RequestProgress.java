package io.millrace.store;

import java.io.IOException;
import java.util.function.LongSupplier;

/// Connects a running request with the timer that abandons it if it stalls.
///
/// A request is never interrupted, because an interrupt would close the file that its body is read from.
public final class RequestProgress {

    private final LongSupplier clockNs;

    // shared by the request's thread and the timer's thread
    private volatile long advancedNs;
    private volatile boolean isAbandoned;
    private volatile Runnable abort = () -> {};

    RequestProgress(LongSupplier clockNs) {
        this.clockNs = clockNs;
        this.advancedNs = clockNs.getAsLong();
    }

    /// Records that bytes were transferred.
    ///
    /// @throws IOException if the request was abandoned
    public void advance() throws IOException {
        if (isAbandoned) throw new IOException("the request was abandoned");
        advancedNs = clockNs.getAsLong();
    }

    /// Sets what ends the request's current wait. `action` may run more than once, on any thread.
    public void onAbandoned(Runnable action) {
        abort = action;
        if (isAbandoned) action.run();
    }

    void abandon() {
        isAbandoned = true;
        abort.run();
    }

    long advancedNs() {
        return advancedNs;
    }
}
