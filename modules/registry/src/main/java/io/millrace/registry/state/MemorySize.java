package io.millrace.registry.state;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import org.jspecify.annotations.Nullable;

/// Estimates how many bytes of memory the parts of a [RegistryState] take.
final class MemorySize {

    /// What a version takes besides its contents, with its place in all indexes.
    private static final int VERSION = 1_000;

    /// What any smaller object takes besides its text, with its place in a map or list.
    private static final int OBJECT = 100;

    private MemorySize() {}

    static long of(SchemaVersion schema) {
        var content = schema.content();
        long size = VERSION + ofText(content.text()) + of(content.metadata()) + of(content.ruleSet());
        for (var reference : content.references()) {
            size += 2 * OBJECT + reference.name().length() + reference.subject().length();
        }
        return size;
    }

    /// @param subject or context that has the setting
    /// @param value   a [RegistryConfig], an [Association], or something small
    static long ofSetting(String subject, Object value) {
        var fields = switch (value) {
            case RegistryConfig config -> config.fields();
            case Association association -> association.fields();
            default -> null;
        };
        return OBJECT + subject.length() + of(fields);
    }

    /// One character that is not in Latin-1 makes all characters of a string take two bytes.
    private static long ofText(String text) {
        return (text.chars().allMatch(character -> character <= 0xff) ? 1L : 2L) * text.length();
    }

    private static long of(@Nullable JsonValue value) {
        long size = OBJECT;
        switch (value) {
            case null -> size = 0;
            case JsonString(var text) -> size += ofText(text);
            case JsonArray(var items) -> {
                for (var item : items) size += of(item);
            }
            case JsonObject(var members) -> {
                for (var member : members.entrySet()) size += member.getKey().length() + of(member.getValue());
            }
            default -> {}
        }
        return size;
    }
}
