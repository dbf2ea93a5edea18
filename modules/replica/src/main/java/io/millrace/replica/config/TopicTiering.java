package io.millrace.replica.config;

import io.millrace.config.ConfigValues;
import io.millrace.config.TopicSettings;
import io.millrace.log.config.LogConfig;

/// The settings of a topic for the object store. A limit of -1 means none.
///
/// @param isEnabled           whether its records belong in the store
/// @param isCopyDisabled      what is in the store stays readable, but nothing is added
/// @param deletesOnDisable    what is in the store is deleted once the topic is not enabled
/// @param localRetentionMs    for how long uploaded segments stay on the local disks
/// @param localRetentionBytes how much of a partition stays there
/// @param copyLagMs           a closed segment is uploaded once it is this old
/// @param copyLagBytes        or once this many bytes follow it
public record TopicTiering(
        boolean isEnabled,
        boolean isCopyDisabled,
        boolean deletesOnDisable,
        long localRetentionMs,
        long localRetentionBytes,
        long copyLagMs,
        long copyLagBytes) {

    /// In `local.retention.*`: as the retention of the topic.
    private static final long AS_RETENTION = -2;

    /// In `remote.copy.lag.*`: as the local retention.
    private static final long AS_LOCAL_RETENTION = -1;

    static TopicTiering from(ConfigValues values, LogConfig log) {
        long retentionMs = log.deletesOldSegments() ? log.retentionMs() : -1;
        long localMs = orElse(values.get(TopicSettings.LOCAL_RETENTION_MS), AS_RETENTION, retentionMs);
        long retentionBytes = log.deletesOldSegments() ? log.retentionBytes() : -1;
        long localBytes = orElse(values.get(TopicSettings.LOCAL_RETENTION_BYTES), AS_RETENTION, retentionBytes);
        return new TopicTiering(
                values.get(TopicSettings.REMOTE_STORAGE),
                values.get(TopicSettings.REMOTE_COPY_DISABLE),
                values.get(TopicSettings.REMOTE_DELETE_ON_DISABLE),
                localMs,
                localBytes,
                orElse(values.get(TopicSettings.REMOTE_COPY_LAG_MS), AS_LOCAL_RETENTION, localMs),
                orElse(values.get(TopicSettings.REMOTE_COPY_LAG_BYTES), AS_LOCAL_RETENTION, localBytes));
    }

    private static long orElse(long value, long special, long instead) {
        return value == special ? instead : value;
    }
}
