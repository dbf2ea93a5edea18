package io.millrace.model.system;

import io.millrace.model.Clock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Knows when this node was last interrupted: frozen, or fenced. Requests may have waited then for longer than
/// their clients did (docs/decisions/0111). One loop reports, and any thread may ask.
public final class Interruptions {

    /// A process that does not run for this long is frozen. Clients with short timeouts give up after that time.
    public static final Duration MIN_FREEZE = Duration.ofSeconds(2);

    private static final long MIN_FREEZE_NS = MIN_FREEZE.toNanos();

    /// @param tickNs         when the node was last seen running
    /// @param wasInterrupted false until the first interruption
    /// @param endNs          the last moment of the latest interruption
    private record State(long tickNs, boolean wasInterrupted, long endNs) {}

    private final Clock clock;

    /// Null before the first tick. Written by the reporting loop, and read by all threads that serve requests.
    private volatile @Nullable State state;

    /// Knows of no interruption before the first [#onTick].
    public Interruptions(Clock clock) {
        this.clock = clock;
    }

    /// Whether an interruption has lasted until `sinceNs` or longer. After a freeze that is true at once, also if
    /// the calling thread runs before the reporting loop does.
    public boolean hasOccurredSince(long sinceNs) {
        return hasOccurredSince(sinceNs, nowNs());
    }

    boolean hasOccurredSince(long sinceNs, long nowNs) {
        var known = state;
        if (known == null) return false;
        return nowNs - known.tickNs() >= MIN_FREEZE_NS || (known.wasInterrupted() && known.endNs() - sinceNs >= 0);
    }

    /// The node runs. Must be called several times within [#MIN_FREEZE].
    ///
    /// @param isFenced whether other nodes do its work, or may do so
    public void onTick(boolean isFenced) {
        long nowNs = nowNs();
        var known = state == null ? new State(nowNs, false, 0) : state;
        state = isFenced || nowNs - known.tickNs() >= MIN_FREEZE_NS
                ? new State(nowNs, true, nowNs)
                : new State(nowNs, known.wasInterrupted(), known.endNs());
    }

    long nowNs() {
        return clock.monotonicNs();
    }
}
