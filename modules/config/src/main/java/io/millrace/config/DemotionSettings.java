package io.millrace.config;

import java.time.Duration;
import java.util.List;

/// The settings for nodes that hold up the cluster. Kafka has none of them.
public final class DemotionSettings {

    public static final ConfigKey<Boolean> ENABLE = ConfigKey.ofBoolean("cluster.demotion.enable", true)
            .doc("Whether the cluster works around a sick node: the controller demotes a node that is slow or"
                    + " unreachable, a leader that loses all followers hands over, and a node that is cut off from"
                    + " the quorum sends clients elsewhere. Set it for the whole cluster.");

    public static final ConfigKey<Duration> PROBATION = ConfigKey.ofMillis(
                    "cluster.demotion.probation.ms", Duration.ofSeconds(10))
            .allow(v -> v.toMillis() >= 500 && v.toMillis() <= 86_400_000, "500 to 86400000 milliseconds")
            .doc("A demoted node returns when it has been healthy for this long. The time doubles with each relapse"
                    + " within an hour, up to 64 times this value.");

    static final List<ConfigKey<?>> ALL = List.of(ENABLE, PROBATION);

    private DemotionSettings() {}
}
