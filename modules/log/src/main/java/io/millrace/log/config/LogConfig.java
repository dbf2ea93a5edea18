package io.millrace.log.config;

import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import io.millrace.logdir.Durability;
import java.util.Objects;

/// The settings of one log. When a setting changes, the log gets a new `LogConfig` (`Log.configure`).
///
/// @param durability         when a record counts as durable
/// @param segmentBytes       a segment is rolled before it would exceed this size; a single larger batch gets
///                           its own segment
/// @param segmentMs          a segment is rolled when its first append is older than this
/// @param segmentJitterMs    up to this much is subtracted from `segmentMs`, a different amount for every
///                           segment
/// @param indexIntervalBytes approximate number of log bytes between two index entries
/// @param segmentIndexBytes  a segment is rolled before its offset index would exceed this size
/// @param retentionBytes     the log keeps at least this many bytes; -1 for no limit
/// @param retentionMs        records are kept at least this long after their append; -1 for no limit
/// @param deletesOldSegments whether old segments are deleted by size and time (`cleanup.policy`)
/// @param fileDeleteDelayMs  how long a deleted file is kept under another name
/// @param flushMessages      flush to disk after this many records; no limit if each is synced anyway
/// @param flushMs            flush to disk after this time
/// @param producerExpiryMs   the state of a producer that sent nothing for this long is removed
/// @param compaction         whether and when the log is compacted
public record LogConfig(
        Durability durability,
        int segmentBytes,
        long segmentMs,
        long segmentJitterMs,
        int indexIntervalBytes,
        int segmentIndexBytes,
        long retentionBytes,
        long retentionMs,
        boolean deletesOldSegments,
        long fileDeleteDelayMs,
        long flushMessages,
        long flushMs,
        long producerExpiryMs,
        CompactionConfig compaction) {

    /// @param values the topic's settings, with the broker's as defaults; the producer expiration is a broker
    ///               setting only
    /// @throws IllegalArgumentException when a value is invalid; the message names the setting
    public static LogConfig from(ConfigValues values) {
        var compaction = CompactionConfig.from(values);
        long segmentMs = values.get(TopicSettings.SEGMENT_MS).toMillis();
        long flushMessages = values.get(TopicSettings.FLUSH_MESSAGES);
        return new LogConfig(
                TopicSettings.isSyncedBeforeResponse(values) ? Durability.FSYNC : Durability.PAGE_CACHE,
                Math.toIntExact(values.get(TopicSettings.SEGMENT_BYTES)),
                compaction.isEnabled() ? Math.min(segmentMs, compaction.maxLagMs()) : segmentMs,
                values.get(TopicSettings.SEGMENT_JITTER_MS),
                Math.toIntExact(values.get(TopicSettings.INDEX_INTERVAL_BYTES)),
                Math.toIntExact(values.get(TopicSettings.SEGMENT_INDEX_BYTES)),
                values.get(TopicSettings.RETENTION_BYTES),
                values.get(TopicSettings.RETENTION).toMillis(),
                TopicPolicy.of(values).deletesByRetention(),
                values.get(TopicSettings.FILE_DELETE_DELAY).toMillis(),
                flushMessages == 1 ? Long.MAX_VALUE : flushMessages,
                values.get(TopicSettings.FLUSH_TIME).toMillis(),
                values.get(ServerSettings.PRODUCER_EXPIRATION_MS),
                compaction);
    }

    /// The same with a [#fileDeleteDelayMs] of at most `maxMs`.
    public LogConfig withMaxFileDeleteDelay(long maxMs) {
        return new LogConfig(
                durability,
                segmentBytes,
                segmentMs,
                segmentJitterMs,
                indexIntervalBytes,
                segmentIndexBytes,
                retentionBytes,
                retentionMs,
                deletesOldSegments,
                Math.min(fileDeleteDelayMs, maxMs),
                flushMessages,
                flushMs,
                producerExpiryMs,
                compaction);
    }

    /// A hash of what decides when a log is compacted. It is the same in every process.
    public int compactionHash(boolean isTiered) {
        if (!compaction.isEnabled()) return 0;
        return Objects.hash(
                isTiered,
                segmentMs,
                compaction.minDirtyRatio(),
                compaction.minLagMs(),
                compaction.maxLagMs(),
                compaction.deleteRetentionMs());
    }
}
