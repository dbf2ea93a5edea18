package io.millrace.quorum;

import io.millrace.model.Clock;

/// The system clock.
public record RealClock() implements Clock {

    @Override
    public long monotonicNs() {
        return System.nanoTime();
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }
}
