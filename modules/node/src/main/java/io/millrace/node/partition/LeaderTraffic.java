package io.millrace.node.partition;

import io.millrace.metadata.balance.Traffic;
import java.time.Duration;

/// The traffic of one replica while it leads, as a moving average over about five minutes.
///
/// A period counts if the replica led at its start and at its end. A former leader keeps its average for one more
/// period, until the next leader has one.
///
/// @param counters   those at the end of the last period
/// @param average    [Traffic#UNKNOWN] before a period has counted
/// @param averagedNs the time that the average covers
record LeaderTraffic(Counters counters, Traffic average, long averagedNs) {

    /// A replica that was not open at the end of the last period.
    static final LeaderTraffic UNKNOWN = new LeaderTraffic(new Counters(0, 0, false), Traffic.UNKNOWN, 0);

    private static final long MAX_AVERAGED_NS = Duration.ofMinutes(5).toNanos();

    /// The counters of a replica at one time.
    record Counters(long bytes, long requests, boolean isLeader) {}

    /// The state after one more period.
    LeaderTraffic after(Counters now, long periodNs) {
        if (!counters.isLeader && !now.isLeader) return UNKNOWN;
        boolean wasReopened = now.bytes < counters.bytes || now.requests < counters.requests;
        if (!counters.isLeader || !now.isLeader || wasReopened) return new LeaderTraffic(now, average, averagedNs);
        long totalNs = Math.min(averagedNs + periodNs, MAX_AVERAGED_NS);
        double weight = Math.min(1, (double) periodNs / totalNs);
        double seconds = periodNs / 1e9;
        long bytes = mix(average.bytesPerSecond(), (now.bytes - counters.bytes) / seconds, weight);
        long requests = mix(average.requestsPerSecond(), (now.requests - counters.requests) / seconds, weight);
        return new LeaderTraffic(now, new Traffic(bytes, requests), totalNs);
    }

    private static long mix(long previous, double latest, double weight) {
        return Math.round(previous + weight * (latest - previous));
    }
}
