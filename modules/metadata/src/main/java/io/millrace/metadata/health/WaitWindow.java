package io.millrace.metadata.health;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The latest samples of a wait, which cover two seconds unless there are few waits. Mutable.
public final class WaitWindow {

    private static final int SIZE = 8;

    /// At each end of the range.
    private static final int IGNORED_EXTREMES = 2;

    private static final long MAX_AGE_MS = 2_000;

    /// After a longer time without waits, the earlier samples are forgotten.
    private static final long MAX_GAP_MS = 30_000;

    /// Missing samples count as 0.
    private final long[] samplesMs = new long[SIZE];
    private int latest = -1;
    private long latestAtMs;

    public void add(long waitMs, long nowMs) {
        if (nowMs - latestAtMs > MAX_GAP_MS) Arrays.fill(samplesMs, 0);
        latest = (latest + 1) % SIZE;
        samplesMs[latest] = waitMs;
        latestAtMs = nowMs;
    }

    /// Null if nothing has waited lately.
    public @Nullable WaitRange range(long nowMs) {
        if (latest < 0 || nowMs - latestAtMs > MAX_AGE_MS) return null;
        long[] sorted = samplesMs.clone();
        Arrays.sort(sorted);
        return new WaitRange(
                Math.min(samplesMs[latest], sorted[IGNORED_EXTREMES]),
                Math.max(samplesMs[latest], sorted[SIZE - 1 - IGNORED_EXTREMES]));
    }
}
