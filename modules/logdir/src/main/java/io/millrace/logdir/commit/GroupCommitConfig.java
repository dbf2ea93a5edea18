package io.millrace.logdir.commit;

/// Size limits of [GroupCommit] and its write-ahead log. The measurements behind [#DEFAULT] are in
/// docs/decisions/0014.
///
/// @param directBytes       if a log has written this much since the last commit, its segment is synced instead of
///                          copying the bytes
/// @param directCommitBytes the same, but for all logs of the commit together: a smaller commit copies everything,
///                          so that it needs one sync only
/// @param frameBytes        the largest frame of the write-ahead log; a multiple of 4096, greater than the limits
///     above
/// @param fileBytes         a file of the write-ahead log is full when the next frame would exceed this size
/// @param maxFiles          the maximum number of files, at least 2
/// @param maxAgeMs          after this time, the erasure of a record's copy in the write-ahead log begins
public record GroupCommitConfig(
        int directBytes, int directCommitBytes, int frameBytes, long fileBytes, int maxFiles, long maxAgeMs) {

    /// After this time Linux writes the segments anyway, so their syncs have little left to do.
    private static final long MAX_AGE_MS = 30_000;

    public static final GroupCommitConfig DEFAULT =
            new GroupCommitConfig(48 << 10, 256 << 10, 1 << 20, 32L << 20, 8, MAX_AGE_MS);

    private static final long MIN_BYTES_PER_SYNC = 2L << 20;

    /// A commit that also writes so many zeros takes half a millisecond longer.
    private static final int MAX_PREALLOCATION_BYTES = 256 << 10;

    public GroupCommitConfig {
        int maxDataBytes = Math.max(directBytes, directCommitBytes);
        boolean fits = directBytes > 0 && frameBytes % WalFrame.BLOCK_BYTES == 0 && fileBytes >= frameBytes;
        if (!fits || frameBytes - maxDataBytes < WalFrame.BLOCK_BYTES || maxFiles < 2) {
            throw new IllegalArgumentException(
                    "inconsistent limits: directBytes=%d, directCommitBytes=%d, frameBytes=%d, fileBytes=%d, maxFiles=%d"
                            .formatted(directBytes, directCommitBytes, frameBytes, fileBytes, maxFiles));
        }
    }

    /// Without a limit for the whole commit.
    public GroupCommitConfig(int directBytes, int frameBytes, long fileBytes, int maxFiles) {
        this(directBytes, 0, frameBytes, fileBytes, maxFiles, MAX_AGE_MS);
    }

    /// The same limits for a disk of this size: the write-ahead log takes a twentieth of it at most, unless
    /// its files would be smaller than a frame.
    public GroupCommitConfig within(long diskBytes) {
        long maxFileBytes = Math.max(frameBytes, diskBytes / 20 / maxFiles);
        return maxFileBytes >= fileBytes
                ? this
                : new GroupCommitConfig(directBytes, directCommitBytes, frameBytes, maxFileBytes, maxFiles, maxAgeMs);
    }

    /// By how many zeros a file of the write-ahead log is extended at a time.
    int preallocationBytes() {
        return (int) Math.min(MAX_PREALLOCATION_BYTES, fileBytes / 2);
    }

    /// Whether to reclaim `fullFiles` files that hold appends to `logs` partitions. Reclaiming syncs the
    /// segments of every such log, and each sync costs time even if there is little to write. On the other
    /// hand a commit that runs into such a sync waits until it is done, so it should not have much to write.
    boolean shouldReclaim(int fullFiles, int logs) {
        boolean isHalfFull = fullFiles >= Math.max(1, maxFiles / 2);
        return isHalfFull || (fullFiles > 0 && fullFiles * fileBytes >= logs * MIN_BYTES_PER_SYNC);
    }

    /// 0 at the size at which reclaiming has to begin, and 1 when the last file is begun.
    double usedSpare(long walBytes) {
        int half = maxFiles / 2;
        return ((double) walBytes / fileBytes - half) / Math.max(1, maxFiles - 1 - half);
    }
}
