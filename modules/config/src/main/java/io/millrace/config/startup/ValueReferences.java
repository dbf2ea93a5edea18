package io.millrace.config.startup;

import io.millrace.config.startup.StartupConfig.Problem;
import io.millrace.config.startup.StartupConfig.Value;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Replaces references to config providers in the values of settings: `${provider:key}` and
/// `${provider:path:key}`. A reference that cannot be replaced is an error. It is never used as the value.
final class ValueReferences {

    static final String PROVIDERS = "config.providers";

    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^}:]*):(?:([^}:]*):)?([^}]*)}");

    /// What people write who are used to shells. Kafka takes it literally.
    private static final Pattern SHELL_VARIABLE = Pattern.compile("\\$\\{([A-Za-z_][A-Za-z0-9_]*)}");

    private static final String KAFKA_PACKAGE = "org.apache.kafka.common.config.provider.";

    private static final Map<String, String> USUAL_CLASSES = Map.of(
            "env", "EnvVarConfigProvider",
            "file", "FileConfigProvider",
            "dir", "DirectoryConfigProvider",
            "directory", "DirectoryConfigProvider");

    private final Map<String, Value> settings;
    private final ConfigProviders providers;
    private final List<Problem> problems;
    private final List<String> warnings;

    private ValueReferences(
            Map<String, Value> settings, ConfigProviders providers, List<Problem> problems, List<String> warnings) {
        this.settings = settings;
        this.providers = providers;
        this.problems = problems;
        this.warnings = warnings;
    }

    /// Replaces the references in all `settings`. Settings with an error are removed.
    static void replaceAll(
            Map<String, Value> settings, ConfigProviders providers, List<Problem> problems, List<String> warnings) {
        var references = new ValueReferences(settings, providers, problems, warnings);
        for (var name : List.copyOf(settings.keySet())) if (!isProviderSetting(name)) references.replaceIn(name);
    }

    /// Whether the setting defines a config provider.
    static boolean isProviderSetting(String name) {
        return name.equals(PROVIDERS) || name.startsWith(PROVIDERS + ".");
    }

    private void replaceIn(String name) {
        var setting = settings.get(name);
        if (setting == null || !setting.text().contains("${")) return;
        try {
            var text = REFERENCE
                    .matcher(setting.text())
                    .replaceAll(found -> Matcher.quoteReplacement(
                            lookUp(found.group(), found.group(1), found.group(2), found.group(3))));
            settings.put(name, new Value(text, setting.source()));
            var shellVariable = SHELL_VARIABLE.matcher(setting.text());
            if (shellVariable.find()) {
                warnings.add("%s: %s contains %s as it is; for the environment variable, write ${env:%s} and %s"
                        .formatted(
                                setting.source(), name, shellVariable.group(), shellVariable.group(1), define("env")));
            }
        } catch (IllegalArgumentException e) {
            problems.add(new Problem(setting.source(), name, String.valueOf(e.getMessage())));
            settings.remove(name);
        }
    }

    private String lookUp(String reference, String name, @Nullable String path, String key) {
        try {
            return providers.lookUp(provider(name), Optional.ofNullable(path).orElse(""), key);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(reference + " cannot be replaced: " + e.getMessage(), e);
        }
    }

    private ConfigProviders.Provider provider(String name) {
        var className = settings.get(PROVIDERS + "." + name + ".class");
        if (className == null || !isListed(name)) {
            throw new IllegalArgumentException(
                    "there is no config provider '%s'; to define it, add %s".formatted(name, define(name)));
        }
        var parameters = new TreeMap<String, String>();
        var prefix = PROVIDERS + "." + name + ".param.";
        settings.forEach((setting, value) -> {
            if (setting.startsWith(prefix)) parameters.put(setting.substring(prefix.length()), value.text());
        });
        return new ConfigProviders.Provider(className.text().trim(), parameters);
    }

    private boolean isListed(String name) {
        var names = settings.get(PROVIDERS);
        return names != null
                && Arrays.stream(names.text().split(",", -1)).map(String::trim).anyMatch(name::equals);
    }

    /// The settings that define a provider.
    private static String define(String name) {
        var className = USUAL_CLASSES.getOrDefault(name, "EnvVarConfigProvider");
        return "%s=%s and %s.%s.class=%s%s".formatted(PROVIDERS, name, PROVIDERS, name, KAFKA_PACKAGE, className);
    }
}
