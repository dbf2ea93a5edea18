package io.millrace.metadata.image;

import java.time.Duration;

/// The latest demotion of a node. It is kept after its end, so that every controller recognises a relapse.
///
/// @param evidence  why the node is demoted, as a clause such as `nodes 1 and 2 cannot reach it`; empty after the
///                  end
/// @param count     1 for a first demotion, and one more for each relapse
/// @param changedMs when it began or ended, by the wall clock of the controller
public record Demotion(String evidence, int count, long changedMs) {

    public static final Demotion NONE = new Demotion("", 0, 0);

    private static final Duration RELAPSE_PERIOD = Duration.ofHours(1);
    private static final int MAX_DOUBLINGS = 6;

    public boolean isInForce() {
        return !evidence.isEmpty();
    }

    /// The demotion that follows this demotion, which has ended.
    public Demotion next(String newEvidence, long nowMs) {
        boolean isRelapse = nowMs - changedMs < RELAPSE_PERIOD.toMillis();
        return new Demotion(newEvidence, isRelapse ? count + 1 : 1, nowMs);
    }

    public Demotion ended(long nowMs) {
        return isInForce() ? new Demotion("", count, nowMs) : this;
    }

    /// For how long the node has to be healthy before it returns.
    ///
    /// @param first the probation of a first demotion
    public Duration probation(Duration first) {
        return first.multipliedBy(1L << Math.clamp(count - 1L, 0, MAX_DOUBLINGS));
    }
}
