package io.millrace.config.startup;

import io.millrace.config.ConfigValues;
import io.millrace.model.InsertionOrdered;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The startup configuration of a server, parsed and validated by [StartupConfigReader].
///
/// @param settings the valid settings by name, with all layers merged
/// @param problems the errors; a server with errors does not start
/// @param warnings warnings to log once, such as names without effect and repeated values
public record StartupConfig(Map<String, Value> settings, List<Problem> problems, List<String> warnings) {

    /// A configured value.
    ///
    /// @param text   without blanks around it, see `ConfigKey.canonicalText`
    /// @param source the source: `server.properties:12`, `--set`, `--listen`
    public record Value(String text, String source) {}

    /// An error in the configuration.
    ///
    /// @param source  the source, see [Value]
    /// @param setting the setting's name; empty when there is none
    /// @param message what is wrong and what is allowed, without the name
    public record Problem(String source, String setting, String message) {

        @Override
        public String toString() {
            return source + ": " + (setting.isEmpty() ? "" : setting + ": ") + message;
        }
    }

    public StartupConfig {
        settings = InsertionOrdered.copyOf(settings);
        problems = List.copyOf(problems);
        warnings = List.copyOf(warnings);
    }

    /// The values as text, for `LayeredServerConfig` and [ConfigValues].
    public Map<String, String> texts() {
        var texts = new TreeMap<String, String>();
        settings.forEach((name, value) -> texts.put(name, value.text()));
        return texts;
    }

    public ConfigValues values() {
        return ConfigValues.of(texts());
    }
}
