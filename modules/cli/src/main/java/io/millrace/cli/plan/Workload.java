package io.millrace.cli.plan;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What a cluster has to do.
///
/// @param recordsPerSecond that producers write
/// @param recordBytes      the average size of a record
/// @param retention        how long records are kept
/// @param replicas         the copies of each record
/// @param groups           the consumer groups; each reads everything once
/// @param compression      how many times smaller records are on the network and on disks; 1 without compression
/// @param localRetention   how long records stay on the disks; null if there is no object store
/// @param partitions       of all topics together; 0 for as many as the traffic needs
/// @param batchBytes       the size of a batch after compression, unless one record is larger
record Workload(
        double recordsPerSecond,
        double recordBytes,
        Duration retention,
        int replicas,
        int groups,
        double compression,
        @Nullable Duration localRetention,
        int partitions,
        double batchBytes) {

    /// What producers send.
    double bytesPerSecond() {
        return recordsPerSecond * recordBytes / compression;
    }

    boolean hasStore() {
        return localRetention != null;
    }

    /// How long records are on the disks.
    Duration diskRetention() {
        return localRetention == null ? retention : localRetention;
    }

    /// On the disks of all brokers.
    double keptBytes() {
        return bytesPerSecond() * diskRetention().toSeconds() * replicas;
    }

    /// The store has each record once.
    double storedBytes() {
        return hasStore() ? bytesPerSecond() * retention.toSeconds() : 0;
    }
}
