package io.millrace.sim.readers;

import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.host.Timeline;
import java.util.function.BooleanSupplier;

/// Waits for the steps of a run, which all must succeed (N3).
record Steps(Timeline timeline) {

    static final int PATIENCE_MS = 30_000;

    /// Longer than any wait at a split.
    static final int DEADLINE_MS = 400_000;

    <T> T ok(Promise<Outcome<T>> request) {
        var outcome = timeline.await(request);
        if (!outcome.isOk()) throw new InvariantViolation("N3", "a request fails: " + outcome);
        return outcome.value();
    }

    void await(String what, BooleanSupplier condition) {
        if (!timeline.runUntil(DEADLINE_MS, condition)) throw new InvariantViolation("N3", "not in time: " + what);
    }
}
