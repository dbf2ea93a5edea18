package io.millrace.coordinator.delivery;

/// The settings of a share group that limit deliveries.
///
/// @param maxRecordLocks `share.partition.max.record.locks`: how many records of a partition may be delivered
///                       and not final at a time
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
        RetryBackoff backoff) {}
