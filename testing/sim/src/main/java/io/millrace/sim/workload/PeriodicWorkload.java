package io.millrace.sim.workload;

import java.util.concurrent.TimeUnit;

/// The base of workloads that run periodically on a topic, with random pauses.
abstract class PeriodicWorkload implements Workload {

    final SimKafkaClient client;
    final TopicHistory history;
    private final int maxPauseMs;
    private boolean isFinishing;
    private boolean isPending;

    PeriodicWorkload(WorkloadContext context, TopicHistory history, int maxPauseMs) {
        this.client = context.newClient();
        this.history = history;
        this.maxPauseMs = maxPauseMs;
    }

    /// Runs the workload once. It must call [#start] at the end, which schedules the next run.
    abstract void runOnce();

    @Override
    public final void start() {
        schedule(1 + client.random().nextInt(maxPauseMs), () -> {
            if (!isFinishing) runOnce();
        });
    }

    final void schedule(int ms, Runnable work) {
        client.loop().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    /// Sets whether a request is unanswered.
    final void setPending(boolean pending) {
        isPending = pending;
    }

    @Override
    public final void finish() {
        isFinishing = true;
    }

    @Override
    public final boolean isFinished() {
        return !isPending;
    }
}
