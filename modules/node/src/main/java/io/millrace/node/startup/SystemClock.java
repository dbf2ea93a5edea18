package io.millrace.node.startup;

import io.millrace.model.Clock;

/// The clocks of the machine.
public final class SystemClock implements Clock {

    @Override
    public long monotonicNs() {
        return System.nanoTime();
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }
}
