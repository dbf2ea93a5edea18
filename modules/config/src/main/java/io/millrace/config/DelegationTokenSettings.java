package io.millrace.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The settings for delegation tokens, under Kafka's names.
public final class DelegationTokenSettings {

    public static final ConfigKey<String> SECRET_KEY = ConfigKey.ofPassword("delegation.token.secret.key")
            .doc("The secrets of delegation tokens are derived from this secret, so it must be the same on all"
                    + " nodes. Without it they are derived from the cluster's key. If it is empty, there are no"
                    + " delegation tokens.");

    public static final ConfigKey<String> FORMER_SECRET_KEY = ConfigKey.ofPassword("delegation.token.master.key")
            .doc("The name that `delegation.token.secret.key` has in older releases of Kafka.");

    public static final ConfigKey<Duration> MAX_LIFETIME = time("delegation.token.max.lifetime.ms", Duration.ofDays(7))
            .doc("For how long delegation tokens can be renewed.");

    public static final ConfigKey<Duration> EXPIRY_TIME = time("delegation.token.expiry.time.ms", Duration.ofDays(1))
            .doc("After this time a delegation token expires, unless it is renewed.");

    public static final ConfigKey<Duration> CHECK_INTERVAL = time(
                    "delegation.token.expiry.check.interval.ms", Duration.ofHours(1))
            .doc("How often expired delegation tokens are deleted.");

    public static final List<ConfigKey<?>> ALL =
            List.of(SECRET_KEY, FORMER_SECRET_KEY, MAX_LIFETIME, EXPIRY_TIME, CHECK_INTERVAL);

    private DelegationTokenSettings() {}

    private static ConfigKey<Duration> time(String name, Duration defaultValue) {
        return ConfigKey.ofMillis(name, defaultValue).allow(v -> v.toMillis() >= 1, "1 or more milliseconds");
    }

    /// The configured secret; an empty text turns delegation tokens off. Nothing if there is no setting.
    public static Optional<String> secretKey(ConfigValues values) {
        for (var key : List.of(SECRET_KEY, FORMER_SECRET_KEY))
            if (values.isSet(key.name())) return Optional.of(values.get(key));
        return Optional.empty();
    }
}
