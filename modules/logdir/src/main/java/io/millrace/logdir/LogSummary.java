package io.millrace.logdir;

import io.millrace.model.OffsetRange;
import java.nio.LongBuffer;

/// What is known of a dormant log without opening it. All its records are committed and on the disk, and no
/// transaction is open. Times are on the uptime clock of its log directory.
///
/// @param firstEpoch the leader epoch of the first record; -1 if there is none
/// @param lastEpoch  the same of the last record
/// @param isPlain    whether it has neither transactions nor delayed records that a backup has to know of
public record LogSummary(
        OffsetRange offsets,
        int firstEpoch,
        int lastEpoch,
        long sizeBytes,
        long lastAppendMs,
        Oldest oldest,
        Compaction compaction,
        boolean isPlain) {

    /// A time that never comes.
    public static final long NEVER = Long.MAX_VALUE;

    /// Of a log that has no files yet.
    public static final LogSummary EMPTY = new LogSummary(
            new OffsetRange(0, 0), -1, -1, 0, 0, new Oldest(0, 0, 0, 0, false), new Compaction(NEVER, 0), true);

    /// The first segment, which retention deletes next.
    public record Oldest(long endOffset, long sizeBytes, long firstAppendMs, long lastAppendMs, boolean isClosed) {}

    /// When compaction, or the erasure of deleted records, has to look at the log again.
    ///
    /// @param settingsHash of the settings for which `dueMs` holds
    public record Compaction(long dueMs, int settingsHash) {}

    /// The fields as numbers.
    long[] encode() {
        return new long[] {
            offsets.first(),
            offsets.end(),
            firstEpoch,
            lastEpoch,
            sizeBytes,
            lastAppendMs,
            oldest.endOffset,
            oldest.sizeBytes,
            oldest.firstAppendMs,
            oldest.lastAppendMs,
            oldest.isClosed ? 1 : 0,
            compaction.dueMs,
            compaction.settingsHash,
            isPlain ? 1 : 0
        };
    }

    /// Reads the result of [#encode].
    static LogSummary decode(LongBuffer in) {
        return new LogSummary(
                new OffsetRange(in.get(), in.get()),
                (int) in.get(),
                (int) in.get(),
                in.get(),
                in.get(),
                new Oldest(in.get(), in.get(), in.get(), in.get(), in.get() == 1),
                new Compaction(in.get(), (int) in.get()),
                in.get() == 1);
    }
}
