package io.millrace.config;

import java.time.Duration;

/// The settings for the start after a full outage. Kafka has none of them.
public final class OutageSettings {

    public static final ConfigKey<Duration> RESTART_WAIT = ConfigKey.ofMillis(
                    "election.restart.wait.ms", Duration.ofSeconds(10))
            .allow(v -> !v.isNegative(), "0 or more milliseconds")
            .doc("How long an election among restarted voters or replicas waits for the others. Their logs show"
                    + " whether a disk has returned in an earlier state.");

    public static final ConfigKey<Boolean> RESTORED = ConfigKey.ofBoolean("cluster.restored", false)
            .doc("Set it for the first start after the disks of all nodes were restored from snapshots, which no"
                    + " node can tell. The cluster then skips the schema ids that it may have given out since.");

    private OutageSettings() {}
}
