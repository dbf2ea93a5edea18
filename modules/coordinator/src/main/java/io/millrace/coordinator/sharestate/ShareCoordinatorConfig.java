package io.millrace.coordinator.sharestate;

/// Settings of the share coordinator.
///
/// @param updatesPerSnapshot the number of updates of a state between two snapshots
///                           (`share.coordinator.snapshot.update.records.per.snapshot`)
/// @param checkEveryMs       interval between checks for old records and deleted topics
/// @param recordsToPrune     the log is pruned when it has at least this many records that are not needed
/// @param maxStates          limit of states on one shard
/// @param maxBatches         limit of batches in all states of one shard
/// @param commitTimeoutMs    how long a response waits at most until its records are committed
///                           (`share.coordinator.write.timeout.ms`)
public record ShareCoordinatorConfig(
        int updatesPerSnapshot,
        long checkEveryMs,
        int recordsToPrune,
        int maxStates,
        int maxBatches,
        int commitTimeoutMs) {

    public ShareCoordinatorConfig {
        if (commitTimeoutMs < 1) throw new IllegalArgumentException("commitTimeoutMs is below 1: " + commitTimeoutMs);
        if (updatesPerSnapshot < 0) throw new IllegalArgumentException("updatesPerSnapshot: " + updatesPerSnapshot);
        if (checkEveryMs < 1) throw new IllegalArgumentException("checkEveryMs is below 1: " + checkEveryMs);
        if (recordsToPrune < 1) throw new IllegalArgumentException("recordsToPrune is below 1: " + recordsToPrune);
        if (maxStates < 1) throw new IllegalArgumentException("maxStates is below 1: " + maxStates);
        if (maxBatches < 1) throw new IllegalArgumentException("maxBatches is below 1: " + maxBatches);
    }

    /// Kafka's default of 500 updates. A log is replayed in less than a second, and states take 100 MB at most.
    /// Few records are enough for pruning, because each record of a quiet queue may keep a segment of its own.
    public static ShareCoordinatorConfig defaults() {
        return new ShareCoordinatorConfig(500, 10_000, 20, 100_000, 1_000_000, 5_000);
    }

    public ShareCoordinatorConfig withUpdatesPerSnapshot(int updates) {
        return new ShareCoordinatorConfig(
                updates, checkEveryMs, recordsToPrune, maxStates, maxBatches, commitTimeoutMs);
    }
}
