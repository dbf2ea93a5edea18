package io.millrace.node;

import io.millrace.metadata.balance.Traffic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The traffic of one replica while it leads, as an exponential moving average: bursts move no leaders.
///
/// Only periods in which it led from start to end count. A former leader keeps its average for one more period,
/// until the next leader has one.
///
/// @param counters those at the end of the last period
/// @param average  null before the first whole period
record LeaderTraffic(Counters counters, @Nullable Traffic average) {

    /// A replica that was not open at the end of the last period.
    static final LeaderTraffic UNKNOWN = new LeaderTraffic(new Counters(0, 0, false), null);

    /// A period of this length replaces the average.
    private static final double AVERAGING_NS = Duration.ofMinutes(1).toNanos();

    /// The counters of a replica at one time.
    record Counters(long bytes, long requests, boolean isLeader) {}

    /// The state after one more period.
    LeaderTraffic after(Counters now, long periodNs) {
        if (!counters.isLeader) return new LeaderTraffic(now, null);
        // a partition that was opened again counts from 0
        if (!now.isLeader || now.bytes < counters.bytes) return new LeaderTraffic(now, average);
        var previous = averageOrNone();
        double weight = average == null ? 1 : Math.min(1, periodNs / AVERAGING_NS);
        double seconds = periodNs / 1e9;
        long bytes = mix(previous.bytesPerSecond(), (now.bytes - counters.bytes) / seconds, weight);
        long requests = mix(previous.requestsPerSecond(), (now.requests - counters.requests) / seconds, weight);
        return new LeaderTraffic(now, new Traffic(bytes, requests));
    }

    private static long mix(long previous, double latest, double weight) {
        return (long) (previous + weight * (Math.max(0, latest) - previous));
    }

    Traffic averageOrNone() {
        return average == null ? Traffic.NONE : average;
    }
}
