package io.millrace.log;

import io.millrace.log.config.LogConfig;
import io.millrace.log.segment.Segment;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Decides whether the oldest segment of a log is deleted, by `retention.ms`, `retention.bytes` and the log
/// start offset. The age of a segment is the time since the broker last wrote to it, measured while the broker
/// was running. Record timestamps do not matter.
final class RetentionPolicy {

    enum Verdict {
        KEEP,
        BEFORE_START,
        TOO_OLD,
        TOO_LARGE;

        /// The reason for a deletion, with the setting that caused it.
        String reason(LogConfig config) {
            return switch (this) {
                case KEEP -> "it is kept";
                case BEFORE_START -> "it is before the log start offset";
                case TOO_OLD -> "nothing was written to it for longer than retention.ms=" + config.retentionMs();
                case TOO_LARGE -> "the newer segments already have retention.bytes=" + config.retentionBytes();
            };
        }
    }

    private RetentionPolicy() {}

    /// @param segments   oldest first; the last is the active one, which may be deleted only when it has
    ///                   records
    /// @param safeOffset only segments before this offset may be deleted by size or time
    static Verdict evaluate(List<Segment> segments, LogConfig config, long startOffset, long safeOffset, long nowNs) {
        var oldest = segments.getFirst();
        if (oldest.sizeBytes() == 0 && segments.size() == 1) return Verdict.KEEP;
        if (oldest.endOffset() <= startOffset) return Verdict.BEFORE_START;
        if (!config.deletesOldSegments() || oldest.endOffset() > safeOffset) return Verdict.KEEP;

        long ageMs = TimeUnit.NANOSECONDS.toMillis(nowNs - oldest.lastAppendNs());
        if (config.retentionMs() >= 0 && ageMs > config.retentionMs()) return Verdict.TOO_OLD;
        if (config.retentionBytes() >= 0) {
            long newerBytes = 0;
            for (var segment : segments.subList(1, segments.size())) newerBytes += segment.sizeBytes();
            if (newerBytes >= config.retentionBytes()) return Verdict.TOO_LARGE;
        }
        return Verdict.KEEP;
    }
}
