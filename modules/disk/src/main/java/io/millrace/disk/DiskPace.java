package io.millrace.disk;

import io.millrace.model.Clock;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import jdk.jfr.FlightRecorder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Spreads the background writes of a log directory over time, so that a commit waits for one short step at most
/// (docs/decisions/0019). Thread-safe.
///
/// While there are commits, each step is followed by a pause in proportion to its duration, and the pauses of all
/// work add up. Work that falls behind shortens its pauses, down to none.
public final class DiskPace {
    /// So background writes get a quarter of the disk's time.
    private static final int PAUSE_PER_STEP = 3;

    /// One stall of the disk must not hold all work back.
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /// After this wait, flushes follow each other without pauses.
    private static final long FLUSH_PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(DiskPace.class);

    /// Work in steps of a millisecond or so. Its methods are called on the sync thread.
    public interface Work {
        /// Returns whether more steps are left.
        boolean step();

        /// From 0, if there is plenty of time, to 1 or more, if there is none for pauses.
        double urgency();
    }

    private record Flush(Runnable task, long queuedNs) {}

    private final Clock clock;
    private final FileIoExecutor executor;
    private final BooleanSupplier hasCommits;
    private final Flushes flushes = new Flushes();

    /// Guarded by this object.
    private long pauseEndNs;

    /// @param hasCommits whether there are commits to give way to
    public DiskPace(Clock clock, FileIoExecutor executor, BooleanSupplier hasCommits) {
        this.clock = clock;
        this.executor = executor;
        this.hasCommits = hasCommits;
        this.pauseEndNs = clock.monotonicNs();
    }

    /// Runs the steps of `work` on the sync thread, which is free during the pauses. Steps that are left when the
    /// executor is closed are dropped.
    ///
    /// @param operation its name for the flight recorder
    public void start(String operation, Work work) {
        schedule(operation, work, 0);
    }

    private void schedule(String operation, Work work, double urgency) {
        long pauseMs = TimeUnit.NANOSECONDS.toMillis(pauseNs(urgency));
        try {
            if (pauseMs == 0) executor.runOnSyncThread(() -> runStep(operation, work));
            else executor.runOnSyncThreadLater(pauseMs, () -> runStep(operation, work));
        } catch (RejectedExecutionException e) {
            LOG.debug("a {} is dropped: the log directory is closed", operation, e);
        }
    }

    private void runStep(String operation, Work work) {
        double urgency = Math.clamp(work.urgency(), 0, 1);
        boolean hasMore = true; // an unexpected exception ends only its step
        try (Step _ = begin(operation, urgency)) {
            hasMore = work.step();
        } finally {
            if (hasMore) schedule(operation, work, urgency);
        }
    }

    /// Runs a small flush as one step, after the earlier flushes.
    public void flush(Runnable task) {
        if (flushes.add(task)) start("flush", flushes);
    }

    /// Begins a step of work that has its own thread, or cannot wait. Closing the step adds its pause.
    public Step begin(String operation, double urgency) {
        return new Step(operation, urgency);
    }

    /// How long work has to wait before its next step.
    public synchronized long pauseNs(double urgency) {
        return urgency >= 1 ? 0 : Math.max(0, pauseEndNs - clock.monotonicNs());
    }

    private synchronized void addPause(long startNs, double urgency) {
        long nowNs = clock.monotonicNs();
        long pauseNs = (long) ((1 - urgency) * PAUSE_PER_STEP * (nowNs - startNs));
        // a step is no pause for other work
        pauseEndNs = nowNs + Math.min(MAX_PAUSE_NS, Math.max(0, pauseEndNs - startNs) + pauseNs);
    }

    /// A step in progress.
    public final class Step implements AutoCloseable {
        private final long startNs = clock.monotonicNs();
        private final double urgency;
        private final @Nullable BackgroundWriteEvent event;

        private Step(String operation, double urgency) {
            this.urgency = urgency;
            this.event = FlightRecorder.isInitialized() ? new BackgroundWriteEvent(operation) : null;
        }

        @Override
        public void close() {
            if (event != null) event.commit();
            if (hasCommits.getAsBoolean()) addPause(startNs, urgency);
        }
    }

    private final class Flushes implements Work {
        private final ArrayDeque<Flush> queue = new ArrayDeque<>();
        private boolean isStarted;

        /// Returns whether the work has to be started.
        synchronized boolean add(Runnable task) {
            queue.add(new Flush(task, clock.monotonicNs()));
            boolean wasStarted = isStarted;
            isStarted = true;
            return !wasStarted;
        }

        @Override
        public boolean step() {
            Flush next;
            synchronized (this) {
                next = queue.poll();
            }
            if (next != null) next.task().run();
            synchronized (this) {
                isStarted = !queue.isEmpty();
                return isStarted;
            }
        }

        @Override
        public synchronized double urgency() {
            return queue.isEmpty()
                    ? 0
                    : (double) (clock.monotonicNs() - queue.getFirst().queuedNs()) / FLUSH_PATIENCE_NS;
        }
    }
}
