package io.millrace.faults.soak;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// How long writes have waited, from when they were due: a producer that is blocked hides no waits. Thread-safe.
final class WriteLatency {

    private static final long LIMIT_MS = 5_000;
    private static final long WRITES_PER_MISS = 10_000;

    /// The number of writes by milliseconds; failed writes are not among them.
    private final TreeMap<Long, Long> total = new TreeMap<>();

    private final TreeMap<Long, Long> interval = new TreeMap<>();
    private long failedInTotal;
    private long failedInInterval;

    /// @param missed the writes that have failed, or have waited for more than five seconds
    record Summary(long writes, long missed, double p99Ms, double longestMs) {

        boolean meetsGoal() {
            return writes > 0 && missed * WRITES_PER_MISS <= writes;
        }

        String describe() {
            return "%,d writes, %.4f%% acknowledged within 5 s, p99 %.0f ms, longest %.0f ms"
                    .formatted(writes, 100.0 * (writes - missed) / Math.max(1, writes), p99Ms, longestMs);
        }
    }

    synchronized void onAcknowledged(long waitNs) {
        for (var waits : List.of(total, interval)) waits.merge(TimeUnit.NANOSECONDS.toMillis(waitNs), 1L, Long::sum);
    }

    synchronized void onFailed() {
        failedInTotal++;
        failedInInterval++;
    }

    /// The writes since the last call.
    synchronized Summary endInterval() {
        var summary = summarize(interval, failedInInterval);
        interval.clear();
        failedInInterval = 0;
        return summary;
    }

    /// Like [#endInterval], but leaves these waits out of the total.
    synchronized Summary endSeparateInterval() {
        interval.forEach((waitMs, writes) -> total.merge(waitMs, -writes, Long::sum));
        total.values().removeIf(writes -> writes == 0);
        return endInterval();
    }

    /// 0 if no write was acknowledged in this interval.
    synchronized long intervalMedianMs() {
        long remaining = count(interval) / 2;
        for (var wait : interval.entrySet()) {
            remaining -= wait.getValue();
            if (remaining < 0) return wait.getKey();
        }
        return 0;
    }

    synchronized Summary total() {
        return summarize(total, failedInTotal);
    }

    private static Summary summarize(NavigableMap<Long, Long> waits, long failed) {
        long acknowledged = count(waits);
        long slower = 0;
        for (var wait : waits.descendingMap().entrySet()) {
            slower += wait.getValue();
            if (slower * 100 > acknowledged)
                return new Summary(
                        acknowledged + failed,
                        count(waits.tailMap(LIMIT_MS, false)) + failed,
                        wait.getKey().doubleValue(),
                        waits.lastKey().doubleValue());
        }
        return new Summary(failed, failed, 0, 0);
    }

    private static long count(Map<Long, Long> waits) {
        return waits.values().stream().mapToLong(Long::longValue).sum();
    }
}
