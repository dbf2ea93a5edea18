package io.millrace.registry.state;

import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the values of known fields in the body of a request: clients could not apply a malformed tag or rule.
/// Unknown fields and stored records are not checked.
///
/// Each method throws an [IllegalArgumentException] that names the field.
final class RequestFields {

    private static final List<String> RULE_TEXTS =
            List.of("name", "doc", "kind", "mode", "type", "expr", "onSuccess", "onFailure", "enableAt");

    private RequestFields() {}

    /// The field may be missing or empty, and have upper or lower case.
    static void requireOneOf(JsonObject object, String name, String... allowed) {
        String value = object.string(name);
        if (value != null && !value.isEmpty() && Stream.of(allowed).noneMatch(value::equalsIgnoreCase)) {
            throw new IllegalArgumentException("\"" + name + "\" must be one of " + String.join(", ", allowed));
        }
    }

    /// The strings of an array; none if the field is missing or `null`.
    static List<String> texts(JsonObject object, String name) {
        var value = object.get(name);
        if (value == null || Attributes.isEmpty(value)) return List.of();
        if (value instanceof JsonArray(var items) && items.stream().allMatch(JsonString.class::isInstance)) {
            return items.stream().map(item -> ((JsonString) item).text()).toList();
        }
        throw new IllegalArgumentException("\"" + name + "\" is not an array of strings");
    }

    static void checkMetadata(@Nullable JsonObject metadata) {
        if (metadata == null) return;
        texts(metadata, "sensitive");
        metadata.object("properties");
        var tags = metadata.object("tags");
        if (tags != null) for (var path : tags.members().keySet()) texts(tags, path);
    }

    static void checkRuleSet(@Nullable JsonObject ruleSet) {
        if (ruleSet == null) return;
        for (var list : Attributes.RULE_LISTS) {
            var names = new HashSet<String>();
            for (var rule : ruleSet.objects(list)) {
                checkRule(rule);
                // Rules are merged by name, so one of two with the same name would be lost.
                String name = rule.string("name");
                if (name != null && !names.add(name))
                    throw new IllegalArgumentException("two rules have the name '" + name + "'");
            }
        }
    }

    private static void checkRule(JsonObject rule) {
        RULE_TEXTS.forEach(rule::string);
        requireOneOf(rule, "kind", "TRANSFORM", "CONDITION");
        requireOneOf(rule, "mode", "UPGRADE", "DOWNGRADE", "UPDOWN", "WRITE", "READ", "WRITEREAD");
        texts(rule, "tags");
        rule.object("params");
        rule.flag("disabled");
    }
}
