package io.millrace.link.connection;

import io.millrace.model.link.SourceConfig;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Reads the values of a [SourceConfig], and remembers which were not read, so that none is silently ignored.
final class SourceSettings {

    private final SourceConfig config;
    private final SortedSet<String> unread;

    SourceSettings(SourceConfig config) {
        this.config = config;
        unread = new TreeSet<>(config.values().keySet());
    }

    /// Empty if it is not set.
    String text(String name) {
        return text(name, "");
    }

    String text(String name, String defaultValue) {
        unread.remove(name);
        return config.values().getOrDefault(name, defaultValue).strip();
    }

    List<String> list(String name) {
        return Arrays.stream(text(name).split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /// One of `choices`, in whatever case it is written. The first is the default.
    String oneOf(String name, List<String> choices) {
        var value = text(name, choices.getFirst());
        return choices.stream()
                .filter(value::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("%s is '%s', and a link supports only '%s'"
                        .formatted(name, SourceText.excerpt(value), String.join("', '", choices))));
    }

    /// Accepts the settings with these prefixes, although they have no effect.
    void ignore(String... prefixes) {
        for (var prefix : prefixes) unread.removeIf(name -> name.startsWith(prefix));
    }

    SortedSet<String> unread() {
        return unread;
    }
}
