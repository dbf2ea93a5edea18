package io.millrace.sim.host;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Draws how long a host takes for CPU work and disk I/O. The nemesis can slow a host down.
public final class HostSpeed {

    private static final long NS_PER_MICROSECOND = 1_000;
    private static final int TASKS_PER_STALL = 400;

    private final SimulationContext simulation;
    private final RandomGenerator random;
    private int slowdown = 1;
    private long syncDelayNs;

    HostSpeed(SimulationContext simulation, RandomGenerator random) {
        this.simulation = simulation;
        this.random = random;
    }

    /// Makes everything take `factor` times as long.
    public void setSlowdown(int factor) {
        this.slowdown = factor;
    }

    /// Makes each sync take this much longer, as on a throttled volume.
    public void setSyncDelayMs(int ms) {
        syncDelayNs = TimeUnit.MILLISECONDS.toNanos(ms);
    }

    long syncDelayNs() {
        return syncDelayNs;
    }

    boolean isSlow() {
        return slowdown > 1;
    }

    /// The time from waking an event loop to its next iteration.
    long iterationDelayNs() {
        return slowdown * (1L + random.nextInt(40)) * NS_PER_MICROSECOND;
    }

    /// The duration of one file I/O task.
    long diskTaskNs() {
        long usual = (30L + random.nextInt(400)) * NS_PER_MICROSECOND;
        boolean isStalled = random.nextInt(TASKS_PER_STALL) == 0 && simulation.hasDiskStalls();
        return slowdown * (isStalled ? TimeUnit.MILLISECONDS.toNanos(20L + random.nextInt(600)) : usual);
    }
}
