package io.millrace.config.startup;

import io.millrace.config.ConfigKey;
import io.millrace.config.ImplausibleValues;
import io.millrace.config.Listeners;
import io.millrace.config.ServerSettings;
import io.millrace.config.SettingRegistry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Merges and validates the startup configuration of a server: `--set` overrides files, and flags override both,
/// in whatever order they are added. It works on text; the caller reads the files.
///
/// All errors are collected, so that they can be reported together.
public final class StartupConfigReader {

    /// The maximum size of a property file, in characters.
    private static final int MAX_FILE_CHARS = 1 << 20;

    /// How much of an invalid line an error message shows, in characters.
    private static final int MAX_EXCERPT_CHARS = 60;

    private static final String SET = "--set";

    private final Map<String, StartupConfig.Value> files = new LinkedHashMap<>();
    private final Map<String, StartupConfig.Value> sets = new LinkedHashMap<>();
    private final Map<String, StartupConfig.Value> flags = new LinkedHashMap<>();
    private final List<StartupConfig.Problem> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /// Adds a property file; later files override earlier ones.
    ///
    /// @param name the name in error messages
    /// @param text the content
    public StartupConfigReader addFile(String name, String text) {
        if (text.length() > MAX_FILE_CHARS) {
            addProblem(name, "", "is longer than 1 MiB and cannot be a property file");
            return this;
        }
        var properties = PropertiesParser.parse(text);
        for (var invalidLine : properties.invalidLines())
            addProblem(name + ":" + invalidLine.line(), "", invalidLine.message());
        var layer = new LinkedHashMap<String, StartupConfig.Value>();
        for (var entry : properties.entries()) {
            var source = name + ":" + entry.line();
            if (isProse(entry))
                addProblem(
                        source,
                        "",
                        "'%s' is not a property; write NAME=VALUE"
                                .formatted(excerpt(entry.name() + " " + entry.value())));
            else put(layer, entry.name(), entry.value(), source);
        }
        merge(layer, files);
        return this;
    }

    /// A name and value separated only by a blank are a property only if the name is a setting.
    private static boolean isProse(PropertiesParser.Entry entry) {
        return !entry.hasSeparator() && SettingRegistry.findForServer(entry.name()) instanceof SettingRegistry.Unknown;
    }

    /// The first word of a line. The others may be a password, if the line before lacks a backslash at its end.
    private static String excerpt(String line) {
        var words = ConfigKey.withoutCredentials(line).strip().split("\\s", 2);
        boolean isShort = words[0].length() <= MAX_EXCERPT_CHARS;
        return isShort && words.length == 1
                ? words[0]
                : words[0].substring(0, Math.min(MAX_EXCERPT_CHARS, words[0].length())) + "...";
    }

    /// Adds the values of `--set`, each `NAME=VALUE`.
    public StartupConfigReader addAssignments(List<String> assignments) {
        for (var assignment : assignments) {
            int equals = assignment.indexOf('=');
            if (equals <= 0 || assignment.substring(0, equals).isBlank()) {
                addProblem(SET, "", "'%s' must be NAME=VALUE".formatted(excerpt(assignment)));
                continue;
            }
            put(sets, assignment.substring(0, equals).trim(), assignment.substring(equals + 1), SET);
        }
        return this;
    }

    /// Adds the value of a flag that sets one setting.
    ///
    /// @param flag as the user wrote it, such as `--listen`
    /// @param name the setting
    public StartupConfigReader addFlag(String flag, String name, String value) {
        put(flags, name, value, flag);
        return this;
    }

    /// Merges all layers, replaces references to config providers, and validates each setting, then the
    /// combination.
    public StartupConfig read(ConfigProviders providers) {
        var settings = new TreeMap<String, StartupConfig.Value>();
        merge(files, settings);
        merge(sets, settings);
        merge(flags, settings);

        var allProblems = new ArrayList<>(problems);
        var allWarnings = new ArrayList<>(warnings);
        ValueReferences.replaceAll(settings, providers, allProblems, allWarnings);
        for (var name : List.copyOf(settings.keySet())) validate(name, settings, allProblems, allWarnings);
        ignoreUnused(settings, allProblems, allWarnings);
        if (allProblems.isEmpty()) allProblems.addAll(SettingConflicts.problems(settings));
        return new StartupConfig(settings, allProblems, allWarnings);
    }

    /// Turns problems of settings that no listener uses into warnings. Files for Kafka have such settings, such as
    /// `sasl.enabled.mechanisms=DIGEST-MD5` on a server without logins.
    private static void ignoreUnused(
            Map<String, StartupConfig.Value> settings, List<StartupConfig.Problem> problems, List<String> warnings) {
        var values = new StartupConfig(settings, List.of(), List.of()).values();
        for (var problem : List.copyOf(problems)) {
            if (Listeners.use(values, problem.setting())) continue;
            problems.remove(problem);
            warnings.add(problem + "; it is ignored, because no listener uses it");
        }
    }

    private static void validate(
            String name,
            Map<String, StartupConfig.Value> settings,
            List<StartupConfig.Problem> problems,
            List<String> warnings) {
        var setting = settings.get(name);
        if (setting == null || ValueReferences.isProviderSetting(name)) return;
        switch (SettingRegistry.findForServer(name)) {
            case SettingRegistry.Known(var key) -> {
                validateValue(key, setting, settings, problems);
                if (settings.containsKey(name))
                    ImplausibleValues.ofServer(name, setting.text())
                            .ifPresent(warning -> warnings.add(setting.source() + ": " + warning));
            }
            case SettingRegistry.Accepted accepted -> {
                warnings.add("%s: %s %s".formatted(setting.source(), name, accepted.reason()));
                if (accepted.key() == null)
                    settings.put(name, new StartupConfig.Value(setting.text().trim(), setting.source()));
                else validateValue(accepted.key(), setting, settings, problems);
            }
            case SettingRegistry.Unknown unknown -> {
                problems.add(new StartupConfig.Problem(setting.source(), name, unknown.reason()));
                settings.remove(name);
            }
        }
    }

    private static void validateValue(
            ConfigKey<?> key,
            StartupConfig.Value setting,
            Map<String, StartupConfig.Value> settings,
            List<StartupConfig.Problem> problems) {
        try {
            var text = key.plainText(setting.text());
            key.parse(text);
            settings.put(key.name(), new StartupConfig.Value(key.canonicalText(text), setting.source()));
        } catch (IllegalArgumentException e) {
            var message = String.valueOf(e.getMessage());
            var prefix = key.name() + ": ";
            var reason = message.startsWith(prefix) ? message.substring(prefix.length()) : message;
            problems.add(new StartupConfig.Problem(setting.source(), key.name(), reason));
            settings.remove(key.name());
        }
    }

    /// Repeating a value in a layer is a warning; two different values are an error.
    private void put(Map<String, StartupConfig.Value> layer, String name, String text, String source) {
        var previous = layer.put(name, new StartupConfig.Value(text, source));
        if (previous == null) return;
        if (previous.text().trim().equals(text.trim()))
            warnings.add("%s: %s is given twice, first at %s".formatted(source, name, previous.source()));
        else if (SettingRegistry.describedKey(name).type() == ConfigKey.Type.PASSWORD)
            addProblem(source, name, "is given twice, with another value at %s".formatted(previous.source()));
        else
            addProblem(
                    source,
                    name,
                    "is given twice: '%s' here, '%s' at %s"
                            .formatted(
                                    ConfigKey.withoutCredentials(text),
                                    ConfigKey.withoutCredentials(previous.text()),
                                    previous.source()));
    }

    /// Merges `upper` into `lower`, overriding its values. If `upper` has one setting of a group with the same
    /// meaning, the whole group is removed from `lower`.
    private static void merge(Map<String, StartupConfig.Value> upper, Map<String, StartupConfig.Value> lower) {
        for (var synonyms : ServerSettings.SYNONYMS)
            if (synonyms.stream().anyMatch(upper::containsKey)) lower.keySet().removeAll(synonyms);
        lower.putAll(upper);
    }

    private void addProblem(String source, String setting, String message) {
        problems.add(new StartupConfig.Problem(source, setting, message));
    }
}
