package io.millrace.config;

import io.millrace.model.InsertionOrdered;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Setting values in layers, as text: a lookup takes the first value from the top layer down, then the default of
/// the key.
///
/// Immutable.
public final class ConfigValues {

    public static final ConfigValues EMPTY = new ConfigValues(Map.of(), null);

    private final Map<String, String> texts;
    private final @Nullable ConfigValues parent;

    private ConfigValues(Map<String, String> texts, @Nullable ConfigValues parent) {
        this.texts = InsertionOrdered.copyOf(texts);
        this.parent = parent;
    }

    public static ConfigValues of(Map<String, String> texts) {
        return new ConfigValues(texts, null);
    }

    /// These values with `upper` as a layer on top.
    public ConfigValues overriddenBy(Map<String, String> upper) {
        return new ConfigValues(upper, this);
    }

    /// The text of `name` in the topmost layer that has it, or null.
    public @Nullable String text(String name) {
        var text = texts.get(name);
        if (text != null) return text;
        return parent == null ? null : parent.text(name);
    }

    public boolean isSet(String name) {
        return text(name) != null;
    }

    /// The value of `key`, or its default if it is not set.
    ///
    /// @throws IllegalArgumentException when the text is not valid for the key
    public <T> T get(ConfigKey<T> key) {
        var text = text(key.name());
        return text == null ? key.defaultValue() : key.parse(text);
    }

    /// The texts of all layers; upper layers override lower ones.
    public Map<String, String> texts() {
        var all = new HashMap<String, String>();
        if (parent != null) all.putAll(parent.texts());
        all.putAll(texts);
        return InsertionOrdered.copyOf(all);
    }
}
