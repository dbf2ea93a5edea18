package io.millrace.broker;

import io.millrace.model.Clock;
import io.millrace.request.ManualClock;

/// Each look at this clock takes 30 ms.
record SlowClock(ManualClock clock) implements Clock {

    @Override
    public long monotonicNs() {
        clock.advance(30);
        return clock.monotonicNs();
    }

    @Override
    public long wallMs() {
        return clock.wallMs();
    }
}
