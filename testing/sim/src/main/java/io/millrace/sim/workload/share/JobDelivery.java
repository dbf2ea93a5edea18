package io.millrace.sim.workload.share;

import io.millrace.coordinator.delivery.AcknowledgeType;
import org.jspecify.annotations.Nullable;

/// One delivery of a [Job] to a worker, and what the worker did. Times are in milliseconds of the simulation.
final class JobDelivery {
    private final Job job;
    private final long requestMs;
    private final long responseMs;
    private @Nullable AcknowledgeType outcome;
    private long outcomeSentMs = Job.NEVER;
    private long confirmedMs = Job.NEVER;
    private long lockedUntilMs;
    private boolean isLease;

    JobDelivery(Job job, long requestMs, long responseMs) {
        this.job = job;
        this.requestMs = requestMs;
        this.responseMs = responseMs;
    }

    void onAcknowledging(AcknowledgeType type, long nowMs) {
        outcome = type;
        outcomeSentMs = nowMs;
    }

    /// A renewal was confirmed, so the lock is stored.
    void onRenewed(long untilMs) {
        lockedUntilMs = untilMs;
    }

    /// Whether the worker certainly holds the job, whichever node leads its partition.
    boolean isHeldAt(long nowMs) {
        return nowMs < Math.min(lockedUntilMs, outcomeSentMs);
    }

    /// Whether a worker has got what is status 200 over HTTP.
    boolean isAcceptedByLease() {
        return isLease && is(AcknowledgeType.ACCEPT);
    }

    void onConfirmed(long nowMs, boolean isLease) {
        this.isLease = isLease;
        confirmedMs = nowMs;
    }

    /// The leader has certainly not applied the acknowledgement.
    void onRefused() {
        outcome = null;
    }

    Job job() {
        return job;
    }

    long requestMs() {
        return requestMs;
    }

    long responseMs() {
        return responseMs;
    }

    boolean is(AcknowledgeType type) {
        return outcome == type;
    }

    /// Whether the worker has accepted or rejected the job, and the leader may have applied that.
    boolean isDecided() {
        return is(AcknowledgeType.ACCEPT) || is(AcknowledgeType.REJECT);
    }

    long outcomeSentMs() {
        return outcomeSentMs;
    }

    /// [Job#NEVER] if it was not.
    long confirmedMs() {
        return confirmedMs;
    }

    @Override
    public String toString() {
        return "delivered between %d and %d ms, then %s"
                .formatted(
                        requestMs, responseMs, outcome == null ? "nothing" : outcome + " at " + outcomeSentMs + " ms");
    }
}
