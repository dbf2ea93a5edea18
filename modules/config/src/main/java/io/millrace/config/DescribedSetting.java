package io.millrace.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The value of a setting and its source, as DescribeConfigs reports it.
///
/// @param key      the setting
/// @param text     its value as text, in the setting's own unit; null when it is not set and has no default
/// @param source   where the value comes from
/// @param synonyms every configured value of the setting and of its server-wide synonyms, highest precedence
///                 first, the default last
public record DescribedSetting(ConfigKey<?> key, @Nullable String text, ConfigSource source, List<Synonym> synonyms) {

    /// A configured value, whether in effect or overridden.
    ///
    /// @param name the name of the setting that was configured
    /// @param text the value; null for a default that does not exist
    public record Synonym(String name, @Nullable String text, ConfigSource source) {}

    /// Makes all texts canonical: older versions stored them as they were typed.
    public DescribedSetting {
        if (text != null) text = key.canonicalText(text);
        synonyms = synonyms.stream()
                .map(synonym -> synonym.text() == null
                        ? synonym
                        : new Synonym(synonym.name(), key.canonicalText(synonym.text()), synonym.source()))
                .toList();
    }

    public boolean isDefault() {
        return source == ConfigSource.DEFAULT;
    }
}
