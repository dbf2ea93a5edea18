package io.millrace.sim.workload.share;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Checks at the end, for the jobs that were written after the cluster had recovered: no job that could be
/// delivered waited for a second while a worker was idle (Q1), or was passed over for a job with a lower priority
/// (Q5).
final class QueueLatencyCheck {
    private static final int MAX_IDLE_MS = 1_000;

    /// Without faults, a response and a due record are on their way for less.
    private static final int SLACK_MS = 300;

    /// A fetch of a worker that had no job of these partitions.
    private record Wait(Set<Integer> partitions, long fromMs, long toMs) {}

    /// A time in which a job could certainly be delivered.
    private record Ready(Job job, long fromMs, long toMs) {}

    private final QueueChecker checker;
    private final QueueSpec spec;
    private final List<Wait> waits = new ArrayList<>();

    /// The last time at which a worker got an error or no response, for example because a leader has changed.
    private long disturbedMs;

    QueueLatencyCheck(QueueChecker checker, QueueSpec spec) {
        this.checker = checker;
        this.spec = spec;
    }

    void onWaited(Set<Integer> partitions, long fromMs, long toMs) {
        if (toMs - fromMs >= MAX_IDLE_MS) waits.add(new Wait(partitions, fromMs, toMs));
    }

    void onDisturbed(long nowMs) {
        disturbedMs = nowMs;
    }

    /// Returns how many deliveries it has checked.
    int run() {
        var all = new ArrayList<Ready>();
        for (var job : checker.jobs()) {
            if (!job.isCalm() || job.dueMs() <= disturbedMs) continue;
            addTimes(job, all);
            if (spec.byPriority()) checkPriority(job);
        }
        all.forEach(this::checkIdleWorkers);
        return all.size();
    }

    private void addTimes(Job job, List<Ready> all) {
        long fromMs = Math.max(job.arrivedMs(), keyFreeMs(job));
        for (var delivery : checker.deliveriesOf(job)) {
            all.add(new Ready(job, fromMs + SLACK_MS, Math.min(job.expiryMs(), delivery.responseMs()) - SLACK_MS));
            fromMs = Math.min(delivery.confirmedMs(), delivery.responseMs() + spec.lockMs()) + 2L * spec.backoffMs();
        }
        if (checker.deliveriesOf(job).isEmpty()) all.add(new Ready(job, fromMs + SLACK_MS, job.expiryMs() - SLACK_MS));
    }

    /// When all earlier jobs of its key had certainly ended.
    private long keyFreeMs(Job job) {
        return checker.predecessorsOf(job).stream()
                .mapToLong(this::endedMs)
                .max()
                .orElse(0);
    }

    private long endedMs(Job job) {
        return checker.deliveriesOf(job).stream()
                .filter(JobDelivery::isDecided)
                .mapToLong(JobDelivery::confirmedMs)
                .min()
                .orElse(Job.NEVER);
    }

    private void checkIdleWorkers(Ready ready) {
        for (var wait : waits) {
            long idleMs = Math.min(wait.toMs(), ready.toMs()) - Math.max(wait.fromMs(), ready.fromMs());
            if (idleMs >= MAX_IDLE_MS - 2 * SLACK_MS
                    && wait.partitions().contains(ready.job().partition()))
                throw checker.violation(
                        "Q1",
                        ready.job(),
                        "was ready from %d ms on, while a worker was in %s".formatted(ready.fromMs(), wait));
        }
    }

    /// Needs no slack: it goes by the order of offsets, and of requests and responses.
    private void checkPriority(Job job) {
        var own = checker.deliveriesOf(job);
        long untilMs = Math.min(
                job.expiryMs() - QueueChecker.CLOCK_SLACK_MS,
                own.isEmpty() ? Job.NEVER : own.getFirst().requestMs());
        for (var other : checker.jobs()) {
            if (other.partition() != job.partition() || other.priority() >= job.priority()) continue;
            // a disk that stalls makes a delayed job late
            long arrivedMs = job.offset() < other.offset() ? 0 : job.isDelayed() ? Job.NEVER : job.arrivedMs();
            long fromMs = Math.max(arrivedMs, keyFreeMs(job));
            for (var delivery : checker.deliveriesOf(other))
                if (fromMs < delivery.requestMs() && delivery.responseMs() < untilMs)
                    throw checker.violation("Q5", job, "was passed over for %s, %s".formatted(other, delivery));
        }
    }
}
