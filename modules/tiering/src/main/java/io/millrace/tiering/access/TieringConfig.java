package io.millrace.tiering.access;

import java.time.Duration;

/// The settings of a node's tiering.
///
/// @param maxLoss     how old the newest records and metadata in the store may be, while the store works
/// @param deleteDelay for how long an object stays after the last manifest that names it was replaced
/// @param history     how far back backups reach, with the objects that they name
/// @param isReadOnly  the store belongs to another cluster: nothing is written or deleted
public record TieringConfig(
        Duration maxLoss, Duration deleteDelay, Duration history, boolean isReadOnly, Limits limits, Sizes sizes) {

    private static final Duration MAX_TICK = Duration.ofSeconds(30);

    /// How often the clock of the store is advanced, the metadata is backed up, and the store is checked.
    public Duration tick() {
        var part = maxLoss.dividedBy(10);
        return part.compareTo(MAX_TICK) < 0 ? part : MAX_TICK;
    }

    /// How long a record waits at most for its upload. The rest of [#maxLoss] is for the upload and a backup.
    public Duration uploadWait() {
        return maxLoss.multipliedBy(7).dividedBy(10);
    }

    /// For how long backups remember what has been uploaded, since a copy of the store may lack the latest objects.
    public Duration lookback() {
        return maxLoss.multipliedBy(2);
    }

    /// What a node may use.
    ///
    /// @param cacheBytes             disk space for downloaded records
    /// @param uploadBytesPerSecond   `Long.MAX_VALUE` for no limit
    /// @param downloadBytesPerSecond likewise
    public record Limits(long cacheBytes, long uploadBytesPerSecond, long downloadBytesPerSecond) {}

    /// How records are laid out in the store. Readers do not depend on these sizes; simulations use small ones.
    ///
    /// @param objectBytes an object ends with the first batch that reaches this size
    /// @param chunkBytes  likewise a chunk, the unit of downloads and checksums
    /// @param pageObjects a page of a manifest lists at most this many objects
    public record Sizes(int objectBytes, int chunkBytes, int pageObjects) {

        public static final Sizes DEFAULT = new Sizes(128 << 20, 4 << 20, 256);
    }
}
