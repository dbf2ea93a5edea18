package io.millrace.request.coordinator;

import io.millrace.model.Clock;
import java.util.concurrent.TimeUnit;

/// The time by which a coordinator decides, for example whether a committed offset or a transactional id has
/// expired. It only counts time that the nodes have observed, so a wrong wall clock expires nothing.
///
/// The records of the partition have timestamps of this clock. When a coordinator is loaded, the clock continues
/// from the timestamp of the last record, plus the time that has passed since that record was
/// appended (`UptimeClock`). From then on it advances with the monotonic clock. So it runs on over restarts and
/// changes of the leader. It stands still while all replicas are down, and what expires is kept for longer then.
/// Only in an empty partition does it begin with the wall clock.
///
/// Belongs to the loop of the partition.
final class CoordinatorClock {

    private static final long NO_TIME = -1;

    private final Clock clock;
    private long lastTimestampMs = NO_TIME;
    private long startMs;
    private long startNs;

    CoordinatorClock(Clock clock) {
        this.clock = clock;
        start(clock.monotonicNs());
    }

    /// A record with this timestamp was replayed, in log order. Negative ones, of batches without records, are
    /// ignored.
    void onReplayed(long timestampMs) {
        if (timestampMs >= 0) lastTimestampMs = timestampMs;
    }

    /// Starts the clock when the log has been replayed.
    ///
    /// @param lastAppendNs when the last record was appended, on the monotonic clock
    void start(long lastAppendNs) {
        startMs = lastTimestampMs == NO_TIME ? clock.wallMs() : lastTimestampMs;
        startNs = lastTimestampMs == NO_TIME ? clock.monotonicNs() : lastAppendNs;
    }

    /// The time, in milliseconds since 1970.
    long nowMs() {
        return startMs + TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs() - startNs);
    }

    /// By how much the wall clock is ahead now; negative if it is behind.
    long wallClockLeadMs() {
        return clock.wallMs() - nowMs();
    }
}
