package io.millrace.coordinator.delivery;

/// For how long a record is not delivered after a delivery without success. The time doubles with each delivery.
///
/// @param firstMs the time after the first delivery; 0 for none
/// @param maxMs   the longest time
public record RetryBackoff(long firstMs, long maxMs) {

    public static final RetryBackoff NONE = new RetryBackoff(0, 0);

    private static final int MAX_DOUBLINGS = 30;

    /// When a record can be delivered again whose delivery failed at `nowMs`; 0 for at once.
    long readyMs(int deliveries, long nowMs) {
        return firstMs == 0 ? 0 : nowMs + Math.min(maxMs, firstMs << Math.clamp(deliveries - 1L, 0, MAX_DOUBLINGS));
    }
}
