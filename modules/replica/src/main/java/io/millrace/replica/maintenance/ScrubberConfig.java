package io.millrace.replica.maintenance;

import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;

/// The server's settings for verifying log checksums. May change while the node runs.
///
/// @param bytesPerSecond the average read rate limit; 0 switches verification off
/// @param intervalMs     the minimum time between the starts of two passes
record ScrubberConfig(long bytesPerSecond, long intervalMs) {

    /// @param values the server's settings
    static ScrubberConfig from(ConfigValues values) {
        return new ScrubberConfig(
                values.get(ServerSettings.SCRUB_RATE),
                values.get(ServerSettings.SCRUB_INTERVAL).toMillis());
    }

    boolean isOn() {
        return bytesPerSecond > 0;
    }
}
