package io.millrace.replica.leader;

import io.millrace.config.ConfigValues;
import io.millrace.config.DemotionSettings;
import io.millrace.config.ServerSettings;
import java.util.concurrent.TimeUnit;

/// How far a follower may be behind its leader and stay in the ISR.
///
/// @param mayHandOver whether leaders give way to their followers, because none of them reports anything
public record ReplicaLagLimits(long timeNs, long bytes, boolean mayHandOver) {

    /// @param values   the server's settings
    /// @param silentNs for how long no follower of any partition of the shard has reported
    public static ReplicaLagLimits from(ConfigValues values, long silentNs) {
        long timeNs = TimeUnit.MILLISECONDS.toNanos(
                values.get(ServerSettings.LAG_TIME).toMillis()); // never overflows
        return new ReplicaLagLimits(
                timeNs,
                values.get(ServerSettings.LAG_BYTES),
                silentNs > timeNs / 2 && values.get(DemotionSettings.ENABLE));
    }
}
