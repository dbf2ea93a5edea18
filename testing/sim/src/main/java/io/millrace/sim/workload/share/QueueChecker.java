package io.millrace.sim.workload.share;

import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.coordinator.delivery.DeadReason;
import io.millrace.sim.InvariantViolation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks what the workers of one share group get, also during faults: the order of keys (Q2), that no job is lost
/// (Q3), that nothing happens too early (Q4), the order of priorities within a response (Q5),
/// that stored locks hold (Q6), and that an acceptance is final (Q7).
final class QueueChecker {
    /// The wall clocks of the nodes differ by less.
    static final int CLOCK_SLACK_MS = 150;

    private final String group;
    private final QueueSpec spec;

    /// The jobs that the group should get, each with its deliveries.
    private final Map<Job, List<JobDelivery>> deliveries = new LinkedHashMap<>();

    private final Map<String, List<Job>> byKey = new LinkedHashMap<>();
    private final Map<Job, String> deadReasons = new LinkedHashMap<>();

    QueueChecker(String group, QueueSpec spec) {
        this.group = group;
        this.spec = spec;
    }

    void onSent(Job job) {
        if (group.equals(QueueSpec.VIEW_GROUP) && !job.isInView()) return;
        deliveries.put(job, new ArrayList<>());
        if (isOrdered(job))
            byKey.computeIfAbsent(keyOf(job), _ -> new ArrayList<>()).add(job);
    }

    private boolean isOrdered(Job job) {
        return spec.byKey() && !job.key().isEmpty();
    }

    private static String keyOf(Job job) {
        return job.partition() + " " + job.key();
    }

    Set<Job> jobs() {
        return deliveries.keySet();
    }

    List<JobDelivery> deliveriesOf(Job job) {
        var known = deliveries.get(job);
        if (known == null) throw violation("Q3", job, "is not in the view");
        return known;
    }

    /// The jobs that must have ended before `job` is delivered, and those whose offset is not known yet.
    List<Job> predecessorsOf(Job job) {
        return byKey.getOrDefault(keyOf(job), List.of()).stream()
                .filter(other -> other.offset() < job.offset())
                .toList();
    }

    void onDelivered(JobDelivery delivery) {
        var job = delivery.job();
        if (delivery.responseMs() < job.dueMs() - CLOCK_SLACK_MS) throw violation("Q4", job, "is " + delivery);
        for (var earlier : deliveriesOf(job)) {
            if (earlier.responseMs() < delivery.requestMs() && earlier.isHeldAt(delivery.responseMs()))
                throw violation("Q6", job, "is locked, and " + delivery);
            if (earlier.confirmedMs() >= delivery.requestMs()) continue;
            if (earlier.isDecided()) throw violation("S3", job, "is finished, and " + delivery);
            if (delivery.responseMs() < earlier.outcomeSentMs() + spec.backoffMs() - CLOCK_SLACK_MS)
                throw violation("Q4", job, "is within its pause " + delivery);
        }
        deliveriesOf(job).add(delivery);
    }

    /// A worker processes the jobs of a response in the order of their offsets.
    void onResponse(List<Job> ofPartition) {
        for (int i = 1; spec.byPriority() && i < ofPartition.size(); i++)
            if (ofPartition.get(i).priority() > ofPartition.get(i - 1).priority())
                throw violation("Q5", ofPartition.get(i), "comes after " + ofPartition.get(i - 1));
    }

    void onDeadLetter(Job job, String reason, long writtenMs) {
        if (deliveriesOf(job).stream().noneMatch(each -> each.is(AcknowledgeType.REJECT))
                && reason.equals(DeadReason.REJECTED.text()))
            throw violation("Q4", job, "is a dead letter, but was not rejected");
        if (reason.equals(DeadReason.EXPIRED.text()) && writtenMs < job.expiryMs() - CLOCK_SLACK_MS)
            throw violation("Q4", job, "has expired at %d ms instead of %d".formatted(writtenMs, job.expiryMs()));
        deadReasons.putIfAbsent(job, reason);
    }

    /// The first job that was neither accepted nor is a dead letter; null if there is none.
    @Nullable
    Job firstUnfinished() {
        for (var job : jobs())
            if (!deadReasons.containsKey(job)
                    && deliveriesOf(job).stream().noneMatch(each -> each.is(AcknowledgeType.ACCEPT))) return job;
        return null;
    }

    /// @param sentMs when the worker asked for the renewal that is confirmed now
    void onRenewed(JobDelivery delivery, long sentMs) {
        delivery.onRenewed(sentMs + spec.lockMs() - 2 * CLOCK_SLACK_MS);
    }

    /// Called at the end.
    void checkAcceptedJobs() {
        for (var job : deadReasons.keySet())
            if (deliveriesOf(job).stream().anyMatch(JobDelivery::isAcceptedByLease))
                throw violation("Q7", job, "was accepted, and is a dead letter");
    }

    /// Called at the end, when the offsets and dead letters of all jobs are known.
    void checkOrderOfKeys() {
        for (var job : jobs()) {
            if (deliveriesOf(job).isEmpty()) continue;
            long firstMs = deliveriesOf(job).getFirst().responseMs();
            for (var earlier : predecessorsOf(job)) {
                var before = deliveriesOf(earlier);
                boolean mayHaveEnded =
                        before.stream().anyMatch(each -> each.isDecided() && each.outcomeSentMs() <= firstMs)
                                || !deadReasons
                                        .getOrDefault(earlier, DeadReason.REJECTED.text())
                                        .equals(DeadReason.REJECTED.text());
                if (!mayHaveEnded || before.stream().anyMatch(each -> each.requestMs() > firstMs))
                    throw violation("Q2", job, "has overtaken %s: %s".formatted(earlier, before));
            }
        }
    }

    InvariantViolation violation(String invariant, Job job, String what) {
        return new InvariantViolation(
                invariant, "in %s, %s %s; it was %s; %s".formatted(group, job, what, deliveries.get(job), spec));
    }
}
