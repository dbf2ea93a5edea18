package io.millrace.node.startup;

import io.millrace.client.provider.TextDirectoryProvider;
import io.millrace.client.provider.TextFileProvider;
import io.millrace.config.startup.ConfigProviders;
import java.io.IOException;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;

/// The config providers that come with Kafka: for environment variables, property files, and directories with a
/// file for each value. They have Kafka's parameters, `allowlist.pattern` and `allowed.paths`.
public final class KafkaConfigProviders implements ConfigProviders {

    @Override
    public String lookUp(Provider definition, String path, String key) {
        try (var provider = create(definition.className())) {
            if (provider instanceof EnvVarConfigProvider && !path.isEmpty())
                throw new IllegalArgumentException("environment variables have no path; write ${NAME:VARIABLE}");
            provider.configure(definition.parameters());
            var value = provider.get(path, Set.of(key)).data().get(key);
            if (value == null) throw new IllegalArgumentException(missing(provider, path, key));
            return value;
        } catch (ConfigException | IOException e) {
            throw new IllegalArgumentException(String.valueOf(e.getMessage()), e);
        }
    }

    private static ConfigProvider create(String className) {
        return switch (className.substring(className.lastIndexOf('.') + 1)) {
            case "EnvVarConfigProvider" -> new EnvVarConfigProvider();
            case "FileConfigProvider" -> new TextFileProvider();
            case "DirectoryConfigProvider" -> new TextDirectoryProvider();
            default ->
                throw new IllegalArgumentException(
                        "%s is not available; use EnvVarConfigProvider, FileConfigProvider or DirectoryConfigProvider"
                                .formatted(className));
        };
    }

    private static String missing(ConfigProvider provider, String path, String key) {
        return provider instanceof EnvVarConfigProvider
                ? "the environment variable %s is not set, or allowlist.pattern excludes it".formatted(key)
                : "%s has no value for %s, or is outside allowed.paths".formatted(path, key);
    }
}
