package io.millrace.config.startup;

import java.util.Map;

/// Looks up values that are not in the configuration itself, such as those of environment variables. Kafka's
/// config providers (KIP-421): `${env:ZONE}` in a value stands for what the provider named `env` has under the key
/// `ZONE`.
@FunctionalInterface
public interface ConfigProviders {

    /// A provider as the configuration defines it.
    ///
    /// @param className  the value of `config.providers.NAME.class`
    /// @param parameters the values of `config.providers.NAME.param.*`, by the rest of their names
    record Provider(String className, Map<String, String> parameters) {}

    /// The value of `key`.
    ///
    /// @param path where to look for the key, such as a file; empty for providers without paths
    /// @throws IllegalArgumentException when there is no such value, with the reason as a clause
    String lookUp(Provider provider, String path, String key);
}
