package io.millrace.log.segment;

/// The largest timestamp of a closed segment, once it is certain. Searches by time then skip the segment without
/// opening its files.
///
/// It is certain when the segment is closed. After a restart it is certain when the time index has been compared
/// with the last batches, which the first search does.
public final class FinalMaxTimestamp {

    /// The value for the active segment too. No search can skip a segment with this timestamp.
    public static final long UNKNOWN = Long.MAX_VALUE;

    /// Shared by the log's loop and the file threads that search.
    private volatile long timestampMs = UNKNOWN;

    /// The timestamp, or [#UNKNOWN].
    public long get() {
        return timestampMs;
    }

    public void set(long certainMs) {
        timestampMs = certainMs;
    }
}
