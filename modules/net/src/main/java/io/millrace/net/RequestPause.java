package io.millrace.net;

import org.jspecify.annotations.Nullable;

/// The time for which no further requests of a connection are read, because its client has exceeded a quota. Belongs
/// to the connection's loop.
final class RequestPause {

    /// A client whose request waits for much longer gives up and connects again.
    static final long MAX_PAUSE_NS = 20_000_000_000L;

    private final SelectorDriver driver;
    private final Runnable onEnd;

    /// Null while there is no pause.
    private Loop.@Nullable Timer end;

    private long endNs;

    /// @param onEnd called when a pause has ended, unless it was cancelled
    RequestPause(SelectorDriver driver, Runnable onEnd) {
        this.driver = driver;
        this.onEnd = onEnd;
    }

    boolean isActive() {
        return end != null;
    }

    /// Pauses for `durationNs` from now on, but at most [#MAX_PAUSE_NS]. A longer pause stays as it is.
    void startOrExtend(long durationNs) {
        long limitedNs = Math.min(durationNs, MAX_PAUSE_NS);
        long newEndNs = driver.nowNs() + limitedNs;
        if (end != null && newEndNs - endNs <= 0) return;
        cancel();
        endNs = newEndNs;
        end = driver.loop().schedule(limitedNs, () -> {
            end = null;
            onEnd.run();
        });
    }

    /// Ends the pause at once.
    void cancel() {
        if (end != null) end.cancel();
        end = null;
    }
}
