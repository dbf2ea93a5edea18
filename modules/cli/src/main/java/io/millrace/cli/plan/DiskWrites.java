package io.millrace.cli.plan;

/// Estimates what a busy broker writes to its disk for batches of one size (docs/decisions/0014).
///
/// @param batchBytes what a producer sends to one partition at a time, after compression
record DiskWrites(double batchBytes) {

    /// Smaller batches go to the write-ahead log, and later to their segments.
    private static final double MIN_DIRECT_BYTES = 48 << 10;

    /// A commit fills up its last block of 4 KiB.
    private static final double MEAN_PADDING_BYTES = 2 << 10;

    /// Tiny batches share their commits, and so the padding.
    private static final double MAX_BYTES_PER_BYTE = 3;

    /// With 1 ms for a sync. More batches make the commits larger.
    private static final double MAX_COMMITS_PER_SECOND = 1_000;

    /// Cloud volumes count a larger write as several operations.
    private static final double OPERATION_BYTES = 256 << 10;

    /// The data, and the journal of the file system.
    private static final int OPERATIONS_PER_SYNC = 2;

    /// Every active segment is synced when the write-ahead log has so much, or a quarter of it after some time.
    private static final double RECLAIMED_BYTES = 128 << 20;

    private static final double RECLAIM_SECONDS = 20;

    double bytesPerByte() {
        return isDirect() ? 1 : Math.min(MAX_BYTES_PER_BYTE, 2 + MEAN_PADDING_BYTES / batchBytes);
    }

    String destination() {
        return isDirect() ? "to a segment only" : "to the write-ahead log, with padding, and to a segment";
    }

    /// The operations a second of a broker that appends `bytesPerSecond` to so many replicas.
    CapacityPlan.Figure operations(double bytesPerSecond, long replicas) {
        double batches = bytesPerSecond / batchBytes;
        double commits = Math.ceil(Math.min(batches, MAX_COMMITS_PER_SECOND));
        double reclaimed = Math.clamp(bytesPerSecond * RECLAIM_SECONDS, RECLAIMED_BYTES / 4, RECLAIMED_BYTES);
        double syncs = Math.ceil(isDirect() ? batches : Math.min(batches, bytesPerSecond / reclaimed * replicas));
        double written = bytesPerSecond * bytesPerByte();
        double operations = commits + OPERATIONS_PER_SYNC * syncs + Math.ceil(written / OPERATION_BYTES);
        var formula = "%,.0f commits + %d x %,.0f syncs of segments + %s/s / %s"
                .formatted(
                        commits,
                        OPERATIONS_PER_SYNC,
                        syncs,
                        DecimalSize.formatBytes(written),
                        DecimalSize.formatBytes(OPERATION_BYTES));
        return new CapacityPlan.Figure("IOPS per broker", operations, "%,.0f".formatted(operations), formula);
    }

    private boolean isDirect() {
        return batchBytes >= MIN_DIRECT_BYTES;
    }
}
