package io.millrace.replica.maintenance;

import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import io.millrace.log.LogCleaner;

/// The server's settings for log compaction. May change while the node runs.
///
/// @param isOn      whether logs are compacted at all
/// @param backoffMs how long to wait before the next check when nothing was due
/// @param limits    the memory and I/O that a compaction may use
public record CleanerConfig(boolean isOn, long backoffMs, LogCleaner.Limits limits) {

    /// @param values the server's settings
    public static CleanerConfig from(ConfigValues values) {
        return new CleanerConfig(
                values.get(ServerSettings.CLEANER),
                Math.max(1, values.get(ServerSettings.CLEANER_BACKOFF).toMillis()),
                new LogCleaner.Limits(
                        values.get(ServerSettings.CLEANER_KEY_MAP_BYTES),
                        values.get(ServerSettings.CLEANER_LOAD_FACTOR),
                        values.get(ServerSettings.CLEANER_RATE)));
    }
}
