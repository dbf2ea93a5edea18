package io.millrace.model.system;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Runs the costly steps with which connections begin, TLS handshakes and password checks, in an order that lets a
/// storm of new connections end. Thread-safe.
///
/// In the order of arrival, a queue that is longer than the patience of its clients serves only clients that have
/// given up, and their retries keep it that long. So:
///
/// 1. A step that continues a set-up, which is any task but a [FirstStep], runs before all first steps.
/// 2. First steps run in the order of arrival until the oldest has waited for [#MAX_ORDERED_WAIT]. Then the newest
///    runs first, since its client has the most time left.
/// 3. A first step is dropped if its client has gone while it waited, or if it is the oldest of a full queue.
public final class SetupQueue implements Executor {

    /// Well below the time that clients allow for a set-up: Kafka's allow ten seconds, others three.
    static final Duration MAX_ORDERED_WAIT = Duration.ofSeconds(1);

    /// Asking for a client takes a system call, which is not worth it after a shorter wait.
    private static final Duration MIN_CHECKED_WAIT = Duration.ofMillis(100);

    /// How often all waiting clients are asked for, so that those that have gone give up their connections.
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    /// The first costly step of a connection. Exactly one of `work` and `onDropped` runs, on any thread.
    ///
    /// @param hasClientGone must not block
    /// @param onDropped     closes the connection
    public record FirstStep(Runnable work, BooleanSupplier hasClientGone, Runnable onDropped) implements Runnable {

        @Override
        public void run() {
            work.run();
        }
    }

    private record Waiting(FirstStep step, long sinceNs) {

        boolean isAbandoned(long nowNs) {
            return nowNs - sinceNs >= MIN_CHECKED_WAIT.toNanos()
                    && step.hasClientGone().getAsBoolean();
        }
    }

    private final Executor threads;
    private final int threadCount;
    private final int maxWaiting;
    private final LongSupplier monotonicNs;

    // Guarded by this object, which the threads of connections share with `threads`.
    private final ArrayDeque<Runnable> laterSteps = new ArrayDeque<>();
    private final ArrayDeque<Waiting> firstSteps = new ArrayDeque<>();
    private int busyThreads;
    private long sweptNs;

    /// @param threads    gets at most `threadCount` tasks at a time
    /// @param maxWaiting the limit of first steps. A connection has at most one later step here
    public SetupQueue(Executor threads, int threadCount, int maxWaiting, LongSupplier monotonicNs) {
        this.threads = threads;
        this.threadCount = threadCount;
        this.maxWaiting = maxWaiting;
        this.monotonicNs = monotonicNs;
        this.sweptNs = monotonicNs.getAsLong();
    }

    @Override
    public void execute(Runnable step) {
        Waiting displaced;
        boolean needsThread;
        synchronized (this) {
            if (step instanceof FirstStep first) firstSteps.add(new Waiting(first, monotonicNs.getAsLong()));
            else laterSteps.add(step);
            displaced = firstSteps.size() > maxWaiting ? firstSteps.removeFirst() : null;
            needsThread = busyThreads < threadCount;
            if (needsThread) busyThreads++;
        }
        if (displaced != null) displaced.step().onDropped().run();
        if (needsThread) threads.execute(this::runAll);
    }

    /// If a step throws, another task of `threads` continues with the rest.
    private void runAll() {
        boolean isDone = false;
        try {
            for (var step = next(); step != null; step = next()) step.run();
            isDone = true;
        } finally {
            if (!isDone) threads.execute(this::runAll);
        }
    }

    /// What the calling thread runs next, outside the lock. After null, that thread no longer counts as busy.
    private synchronized @Nullable Runnable next() {
        if (!laterSteps.isEmpty()) return laterSteps.removeFirst();
        if (firstSteps.isEmpty()) {
            busyThreads--;
            return null;
        }
        long nowNs = monotonicNs.getAsLong();
        boolean isOverloaded = nowNs - firstSteps.getFirst().sinceNs() >= MAX_ORDERED_WAIT.toNanos();
        if (isOverloaded && nowNs - sweptNs >= SWEEP_INTERVAL.toNanos()) {
            sweptNs = nowNs;
            var all = List.copyOf(firstSteps);
            return () -> dropAbandoned(all, nowNs);
        }
        var next = isOverloaded ? firstSteps.removeLast() : firstSteps.removeFirst();
        return () -> (next.isAbandoned(nowNs) ? next.step().onDropped() : next.step()).run();
    }

    /// The system calls are made without the lock, since event loops wait for it.
    private void dropAbandoned(List<Waiting> candidates, long nowNs) {
        var abandoned = new HashSet<Waiting>();
        for (var waiting : candidates) if (waiting.isAbandoned(nowNs)) abandoned.add(waiting);
        var removed = new ArrayList<Waiting>();
        synchronized (this) {
            for (var waiting : firstSteps) if (abandoned.contains(waiting)) removed.add(waiting);
            firstSteps.removeIf(abandoned::contains);
        }
        for (var waiting : removed) waiting.step().onDropped().run();
    }
}
