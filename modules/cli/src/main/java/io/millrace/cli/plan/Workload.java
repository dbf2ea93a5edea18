package io.millrace.cli.plan;

import java.time.Duration;

/// What a cluster has to do.
///
/// @param recordsPerSecond that producers write
/// @param recordBytes      the average size of a record
/// @param retention        how long records are kept
/// @param replicas         the copies of each record
/// @param groups           the consumer groups; each reads everything once
/// @param compression      how many times smaller records are on the network and on disks; 1 without compression
record Workload(
        double recordsPerSecond, double recordBytes, Duration retention, int replicas, int groups, double compression) {

    /// What producers send.
    double bytesPerSecond() {
        return recordsPerSecond * recordBytes / compression;
    }

    double keptBytes() {
        return bytesPerSecond() * retention.toSeconds() * replicas;
    }
}
