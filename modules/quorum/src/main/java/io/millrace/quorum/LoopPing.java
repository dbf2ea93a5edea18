package io.millrace.quorum;

import io.millrace.net.Loop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/// Finds out whether the event loops of this node keep up. Heartbeats arrive on them, so a loop that is busy or waits
/// for a disk makes other nodes seem silent. Runs on the quorum loop.
final class LoopPing {

    /// A loop that is blocked for longer does not excuse other nodes any more: they have connected to other loops.
    static final Duration MAX_WAIT = Duration.ofSeconds(10);

    /// How many loops have not run the last ping. Decremented on those loops.
    private final AtomicInteger pendingLoops = new AtomicInteger();

    private List<Loop> loops = List.of();
    private long sentNs;

    /// @param newLoops the loops that serve the connections of other nodes
    void setLoops(List<Loop> newLoops) {
        loops = newLoops;
    }

    /// Pings every loop, unless the last ping is still on its way.
    void send(long nowNs) {
        if (pendingLoops.get() > 0) return;
        sentNs = nowNs;
        for (var loop : loops) {
            pendingLoops.incrementAndGet();
            try {
                loop.execute(pendingLoops::decrementAndGet);
            } catch (RejectedExecutionException _) {
                return; // this node is stopping, so it is right that it hears nobody
            }
        }
    }

    /// Whether a loop has not got to the last ping yet.
    boolean isAnyLoopLate(long nowNs) {
        return pendingLoops.get() > 0 && nowNs - sentNs < MAX_WAIT.toNanos();
    }
}
