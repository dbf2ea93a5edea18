package io.millrace.replica;

import io.millrace.config.ConfigValues;
import io.millrace.config.DemotionSettings;
import io.millrace.config.ServerSettings;
import java.util.concurrent.TimeUnit;

/// How far a follower may be behind its leader and stay in the ISR.
///
/// @param mayHandOver whether a leader gives way when all its followers are stuck
record ReplicaLagLimits(long timeNs, long bytes, boolean mayHandOver) {

    /// @param values the server's settings
    static ReplicaLagLimits from(ConfigValues values) {
        return new ReplicaLagLimits(
                TimeUnit.MILLISECONDS.toNanos(
                        values.get(ServerSettings.LAG_TIME).toMillis()), // never overflows
                values.get(ServerSettings.LAG_BYTES),
                values.get(DemotionSettings.ENABLE));
    }
}
