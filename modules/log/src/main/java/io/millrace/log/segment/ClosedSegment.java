package io.millrace.log.segment;

import io.millrace.logdir.LogFileNames;
import java.nio.file.Path;
import java.util.Objects;

/// A snapshot of a closed segment, taken on the log's loop, for compaction and scrubbing on other threads.
///
/// @param segment       the segment itself; only the log's loop may access it
/// @param path          its log file, which is renamed when the segment is dropped
/// @param endOffset     one past its last offset
/// @param firstAppendNs time of the first append, on the monotonic clock
/// @param lastAppendNs  time of the last append, on the monotonic clock
public record ClosedSegment(
        Segment segment,
        Path path,
        long baseOffset,
        long endOffset,
        int sizeBytes,
        long firstAppendNs,
        long lastAppendNs) {

    /// The file of this segment that ends in `suffix`.
    public Path sibling(String suffix) {
        return LogFileNames.of(Objects.requireNonNull(path.getParent()), baseOffset, suffix);
    }
}
