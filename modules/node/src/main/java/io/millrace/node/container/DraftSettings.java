package io.millrace.node.container;

import io.millrace.config.HostPort;
import io.millrace.config.startup.StartupConfig;
import io.millrace.config.startup.StartupConfigReader;
import io.millrace.node.startup.KafkaConfigProviders;
import io.millrace.node.startup.StartupException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The settings of a container while they are adapted, and what the user has to be told about them.
///
/// Each setting remembers its source, usually a variable, so that messages name what the user wrote.
final class DraftSettings {

    private static final String IMAGE = "the default of the image";

    private final Map<String, StartupConfig.Value> settings = new TreeMap<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /// The final settings.
    ///
    /// @throws StartupException with all errors
    StartupConfig validate() throws StartupException {
        var reader = new StartupConfigReader();
        settings.forEach((name, value) -> reader.addFlag(value.source(), name, value.text()));
        var config = reader.read(new KafkaConfigProviders());
        if (!config.problems().isEmpty()) throw StartupException.ofSettings(config.problems());
        return new StartupConfig(
                config.settings(),
                List.of(),
                Stream.concat(notes.stream().sorted(), config.warnings().stream())
                        .toList());
    }

    List<String> names() {
        return List.copyOf(settings.keySet());
    }

    boolean has(String name) {
        return settings.containsKey(name);
    }

    /// Empty if it is not set.
    String text(String name) {
        var value = settings.get(name);
        return value == null ? "" : value.text().strip();
    }

    /// The items of a comma-separated list.
    List<String> items(String name) {
        return Stream.of(text(name).split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    String source(String name) {
        var value = settings.get(name);
        return value == null ? IMAGE : value.source();
    }

    void set(String name, String text, String source) {
        settings.put(name, new StartupConfig.Value(text, source));
    }

    /// Sets the value, and tells the user if it replaces another value.
    void override(String name, String text, String source) {
        ignore(name, source + " overrides it");
        set(name, text, source);
    }

    /// Sets the value, and keeps the source.
    void set(String name, String text) {
        set(name, text, source(name));
    }

    void setDefault(String name, String text) {
        if (!has(name)) set(name, text);
    }

    void rename(String name, String newName) {
        var value = settings.remove(name);
        if (value != null) settings.put(newName, value);
    }

    /// Parses an address that is a part of a setting.
    HostPort parseAddress(String name, String address) throws StartupException {
        try {
            return HostPort.parse(address);
        } catch (IllegalArgumentException e) {
            throw StartupException.usage("%s: '%s' %s".formatted(source(name), address, e.getMessage()), e);
        }
    }

    /// Removes a setting that has had its effect, and returns its [#text].
    String take(String name) {
        var text = text(name);
        settings.remove(name);
        return text;
    }

    /// Removes a setting if it is there, and tells the user why.
    void ignore(String name, String reason) {
        var value = settings.remove(name);
        if (value != null) notes.add("%s has no effect: %s".formatted(value.source(), reason));
    }

    /// The error for a setting with which the node must not start.
    StartupException refusal(String name, String reason) {
        return StartupException.usage(source(name) + ": " + reason);
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }
}
