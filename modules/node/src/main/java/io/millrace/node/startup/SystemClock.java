package io.millrace.node.startup;

import io.millrace.model.Clock;
import java.lang.management.ManagementFactory;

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

    @Override
    public long threadCpuNs() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
