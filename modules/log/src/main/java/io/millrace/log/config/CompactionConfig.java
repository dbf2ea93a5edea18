package io.millrace.log.config;

import io.millrace.config.ConfigValues;
import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;

/// Whether and when a log is compacted: only the last record of every key is kept.
///
/// @param isEnabled         whether the log is compacted (`cleanup.policy`)
/// @param minDirtyRatio     a compaction is due when more than this share of the log is not compacted
/// @param minLagMs          a segment is not compacted until its last append is this old
/// @param maxLagMs          a compaction is due when the first append of a segment that is not compacted is this
///                          old
/// @param deleteRetentionMs how long a tombstone is kept after it was first compacted
public record CompactionConfig(
        boolean isEnabled, double minDirtyRatio, long minLagMs, long maxLagMs, long deleteRetentionMs) {

    /// No compaction.
    public static final CompactionConfig OFF = new CompactionConfig(false, 0.5, 0, Long.MAX_VALUE, 0);

    /// The settings while nothing is appended. Then a log never reaches the minimum share, so any share is enough,
    /// unless the minimum of 1 is meant not to be reached.
    public CompactionConfig whenIdle() {
        return minDirtyRatio < 1 ? new CompactionConfig(isEnabled, 0, minLagMs, maxLagMs, deleteRetentionMs) : this;
    }

    /// @param values the settings of the topic
    static CompactionConfig from(ConfigValues values) {
        return new CompactionConfig(
                TopicPolicy.of(values).isCompacted(),
                values.get(TopicSettings.MIN_CLEANABLE_RATIO),
                values.get(TopicSettings.MIN_COMPACTION_LAG).toMillis(),
                values.get(TopicSettings.MAX_COMPACTION_LAG).toMillis(),
                values.get(TopicSettings.DELETE_RETENTION).toMillis());
    }
}
