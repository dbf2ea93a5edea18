package io.millrace.registry.state;

import io.millrace.json.JsonObjectBuilder;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.registry.schema.CompatibilityLevel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Settings of a subject, a context or everything.
///
/// @param fields the settings that are set, by their names in stored records; settings that only clients use are
///     kept, too
public record RegistryConfig(JsonObject fields) {

    /// The name of the compatibility level in stored records and responses; requests call it `compatibility`.
    private static final String LEVEL = "compatibilityLevel";

    private static final String LEVEL_IN_REQUESTS = "compatibility";
    private static final String POLICY = "compatibilityPolicy";

    private static final List<String> TEXTS = List.of("alias", "aliasForDeks", LEVEL, POLICY, "compatibilityGroup");
    private static final List<String> FLAGS =
            List.of("normalize", "validateFields", "validateNewSchemas", "validateRules");
    private static final List<String> OBJECTS =
            List.of("defaultMetadata", "overrideMetadata", "defaultRuleSet", "overrideRuleSet");

    /// Settings that a subject without them takes from the global settings.
    private static final List<String> INHERITED =
            List.of("normalize", "validateFields", "validateNewSchemas", "validateRules", POLICY, "compatibilityGroup");

    static final RegistryConfig EMPTY = new RegistryConfig(new JsonObjectBuilder().build());

    /// What applies if nothing is set.
    static final RegistryConfig DEFAULT = new RegistryConfig(new JsonObjectBuilder()
            .put(LEVEL, CompatibilityLevel.BACKWARD.name())
            .build());

    /// The settings in a request or a stored record; other members are left out.
    ///
    /// @throws IllegalArgumentException if a setting has the wrong type
    public static RegistryConfig of(JsonObject object) {
        var fields = new LinkedHashMap<String, JsonValue>();
        object.members().forEach((name, value) -> {
            String stored = name.equals(LEVEL_IN_REQUESTS) ? LEVEL : name;
            if (TEXTS.contains(stored)) object.string(name);
            else if (FLAGS.contains(stored)) object.flag(name);
            else if (OBJECTS.contains(stored)) object.object(name);
            else return;
            fields.put(stored, value);
        });
        // A client that changes the settings it has read sends the old level, too.
        if (object.get(LEVEL_IN_REQUESTS) instanceof JsonString requested) fields.put(LEVEL, requested);
        if (fields.get(LEVEL) instanceof JsonString(var name) && CompatibilityLevel.named(name) != null) {
            fields.put(LEVEL, new JsonString(name.toUpperCase(Locale.ROOT)));
        }
        if (fields.get(POLICY) instanceof JsonString(var name)) {
            fields.put(POLICY, new JsonString(name.toUpperCase(Locale.ROOT)));
        }
        return new RegistryConfig(new JsonObject(fields));
    }

    /// Whether the compatibility level is one that exists, or is not set.
    public boolean hasValidLevel() {
        String level = fields.string(LEVEL);
        return level == null || CompatibilityLevel.named(level) != null;
    }

    /// Whether the compatibility policy is one that exists, or is not set. All but `LENIENT` count as `STRICT`.
    public boolean hasValidPolicy() {
        String policy = fields.string(POLICY);
        return policy == null || List.of("", "STRICT", "LENIENT", "LOGICAL").contains(policy);
    }

    boolean isLenient() {
        return "LENIENT".equals(fields.string(POLICY));
    }

    /// See [ReservedFields].
    boolean validatesFields() {
        return Boolean.TRUE.equals(fields.flag("validateFields"));
    }

    /// These settings with those of `changes` instead; a setting that is `null` there is removed.
    RegistryConfig with(RegistryConfig changes) {
        var merged = new LinkedHashMap<>(fields.members());
        merged.putAll(changes.fields.members());
        merged.values().removeIf(JsonNull.class::isInstance);
        return new RegistryConfig(new JsonObject(merged));
    }

    /// These settings of a subject, completed with global ones.
    RegistryConfig completedWith(RegistryConfig global) {
        var merged = new LinkedHashMap<>(fields.members());
        for (var name : INHERITED) {
            var value = global.fields.get(name);
            if (value != null) merged.putIfAbsent(name, value);
        }
        return new RegistryConfig(new JsonObject(merged));
    }

    public CompatibilityLevel compatibilityLevel() {
        String level = fields.string(LEVEL);
        var known = level == null ? null : CompatibilityLevel.named(level);
        return known == null ? CompatibilityLevel.BACKWARD : known;
    }

    /// Whether schemas are stored and looked up in their normalized form.
    public boolean isNormalized() {
        return Boolean.TRUE.equals(fields.flag("normalize"));
    }

    /// Whether names and default values of new schemas must be valid.
    boolean validatesNewSchemas() {
        return !Boolean.FALSE.equals(fields.flag("validateNewSchemas"));
    }

    /// The subject that this one is another name for; null if it is none.
    public @Nullable String alias() {
        String alias = fields.string("alias");
        return alias == null || alias.isEmpty() ? null : alias;
    }

    /// A property of the metadata: only versions with the same value have to be compatible. Null for all.
    @Nullable
    String compatibilityGroup() {
        return fields.string("compatibilityGroup");
    }

    /// Metadata that new versions get, combined with `own`.
    @Nullable
    JsonObject metadata(@Nullable JsonObject own) {
        var withDefaults = Attributes.merge(fields.object("defaultMetadata"), own);
        return Attributes.merge(withDefaults, fields.object("overrideMetadata"));
    }

    /// Rules that new versions get, combined with `own`.
    @Nullable
    JsonObject ruleSet(@Nullable JsonObject own) {
        return Attributes.merge(
                Attributes.merge(fields.object("defaultRuleSet"), own), fields.object("overrideRuleSet"));
    }

    /// Whether new versions get metadata or rules from the settings.
    boolean hasAttributes() {
        return OBJECTS.stream().anyMatch(fields.members()::containsKey);
    }

    /// As in a request that sets all of this.
    public JsonObject toRequest() {
        var members = new LinkedHashMap<String, JsonValue>();
        fields.members().forEach((name, value) -> members.put(name.equals(LEVEL) ? LEVEL_IN_REQUESTS : name, value));
        return new JsonObject(members);
    }
}
