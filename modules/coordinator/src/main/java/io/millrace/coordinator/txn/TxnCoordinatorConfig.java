package io.millrace.coordinator.txn;

/// Settings of the transaction coordinator.
///
/// @param maxTimeoutMs  the longest transaction timeout a producer may request (`transaction.max.timeout.ms`)
/// @param expireAfterMs unused ids are deleted after this time (`transactional.id.expiration.ms`)
/// @param checkEveryMs  interval between expiration scans
/// @param maxIds        limit of transactional ids on one shard
/// @param firstEpoch    first epoch of the producer of a new transactional id: 0, or higher to test the
///                      exhaustion of epochs
public record TxnCoordinatorConfig(
        int maxTimeoutMs, long expireAfterMs, long checkEveryMs, int maxIds, short firstEpoch) {

    public TxnCoordinatorConfig {
        if (maxTimeoutMs < 1) throw new IllegalArgumentException("maxTimeoutMs is below 1: " + maxTimeoutMs);
        if (expireAfterMs < 1) throw new IllegalArgumentException("expireAfterMs is below 1: " + expireAfterMs);
        if (checkEveryMs < 1) throw new IllegalArgumentException("checkEveryMs is below 1: " + checkEveryMs);
        if (maxIds < 1) throw new IllegalArgumentException("maxIds is below 1: " + maxIds);
        if (firstEpoch < 0) throw new IllegalArgumentException("firstEpoch is below 0: " + firstEpoch);
    }

    public TxnCoordinatorConfig(int maxTimeoutMs, long expireAfterMs, long checkEveryMs, int maxIds) {
        this(maxTimeoutMs, expireAfterMs, checkEveryMs, maxIds, (short) 0);
    }

    /// Kafka's defaults: 15 minutes, a week, and a check every hour.
    public static TxnCoordinatorConfig defaults() {
        return new TxnCoordinatorConfig(900_000, 7L * 24 * 60 * 60 * 1000, 3_600_000, 100_000);
    }
}
