package io.millrace.coordinator.delivery;

/// The settings of a share group that limit deliveries.
///
/// @param maxRecordLocks `share.partition.max.record.locks`: how many records of a partition members may have
///                       at a time
/// @param maxDeliveries  `share.delivery.count.limit`: a record that was delivered so often without success is
///                       archived
/// @param lockDurationMs `share.record.lock.duration.ms`: for how long a member has a record
/// @param mayRenew       `share.renew.acknowledge.enable`: whether a member can extend that time
/// @param hasDeadLetters whether records that could not be processed go to a dead-letter topic before they are
///                       archived
public record DeliveryLimits(
        int maxRecordLocks,
        int maxDeliveries,
        long lockDurationMs,
        boolean mayRenew,
        boolean hasDeadLetters,
        RetryBackoff backoff) {

    public DeliveryLimits withMaxRecordLocks(int locks) {
        return new DeliveryLimits(locks, maxDeliveries, lockDurationMs, mayRenew, hasDeadLetters, backoff);
    }

    /// For a member that chooses the duration of its locks. It cannot get longer locks that way if it may not
    /// renew them.
    public DeliveryLimits withLockDuration(long wantedMs) {
        long durationMs = mayRenew ? wantedMs : Math.min(wantedMs, lockDurationMs);
        return new DeliveryLimits(maxRecordLocks, maxDeliveries, durationMs, mayRenew, hasDeadLetters, backoff);
    }

    /// For a member that chooses the pause before the next delivery.
    public DeliveryLimits withPause(long pauseMs) {
        var fixed = new RetryBackoff(pauseMs, pauseMs);
        return new DeliveryLimits(maxRecordLocks, maxDeliveries, lockDurationMs, mayRenew, hasDeadLetters, fixed);
    }
}
