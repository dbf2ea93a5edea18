package io.millrace.registry.jsonschema;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonString;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What data can look like of which several schemas are true at once.
///
/// @param all the schemas; none allows everything
record Constraints(List<Subschema> all) {

    /// `number` stands for numbers that are not whole.
    private static final Set<String> TYPES =
            Set.of("null", "boolean", "object", "array", "string", "integer", "number");

    /// A number that values must not be above, or not reach.
    private record Limit(BigDecimal value, boolean isExcluded) {

        boolean isWithin(Limit other) {
            int order = value.compareTo(other.value);
            return order < 0 || (order == 0 && (isExcluded || !other.isExcluded));
        }
    }

    Constraints with(Subschema more) {
        var schemas = new ArrayList<>(all);
        schemas.add(more);
        return new Constraints(schemas);
    }

    boolean allowNothing() {
        return all.stream().anyMatch(Subschema::allowsNothing) || types().isEmpty();
    }

    /// The types that a schema allows.
    static Set<String> types(Subschema schema) {
        var types = new TreeSet<String>();
        switch (schema.keyword("type")) {
            case JsonString(var type) -> types.add(type);
            case JsonArray(var items) -> {
                for (var item : items) if (item instanceof JsonString(var type)) types.add(type);
            }
            case null, default -> types.addAll(TYPES);
        }
        if (types.contains("number")) types.add("integer");
        return types;
    }

    /// The types that data can have.
    Set<String> types() {
        var types = new TreeSet<>(TYPES);
        for (var schema : all) types.retainAll(types(schema));
        var values = values();
        if (values != null) types.removeIf(type -> values.stream().noneMatch(value -> type.equals(typeOf(value))));
        return types;
    }

    private static String typeOf(JsonValue value) {
        return switch (value) {
            case JsonValue.JsonObject _ -> "object";
            case JsonArray _ -> "array";
            case JsonString _ -> "string";
            case JsonBoolean _ -> "boolean";
            case JsonValue.JsonNull _ -> "null";
            case JsonNumber(var number) -> number.stripTrailingZeros().scale() <= 0 ? "integer" : "number";
        };
    }

    /// The values that a schema lists; null if it does not.
    static @Nullable List<JsonValue> values(Subschema schema) {
        var constant = schema.keyword("const");
        if (constant != null) return List.of(constant);
        return schema.keyword("enum") instanceof JsonArray(var items) ? items : null;
    }

    /// The only values that data can have; null if there is no list of them.
    @Nullable
    List<JsonValue> values() {
        List<JsonValue> common = null;
        for (var schema : all) {
            var values = values(schema);
            if (values == null) continue;
            common = common == null
                    ? values
                    : common.stream().filter(values::contains).toList();
        }
        return common;
    }

    /// Whether one of the schemas has the same keyword.
    boolean contain(String keyword, JsonValue value) {
        return all.stream().anyMatch(schema -> value.equals(schema.keyword(keyword)));
    }

    /// Whether a property is always there.
    boolean require(String property) {
        return all.stream()
                .anyMatch(schema -> schema.keyword("required") instanceof JsonArray(var names)
                        && names.contains(new JsonString(property)));
    }

    /// Whether data is always within an upper limit such as `maxLength` of `schema`, if that has one.
    ///
    /// @param exclusive the keyword for a limit that must not be reached; empty if there is none
    boolean areBelow(Subschema schema, String keyword, String exclusive) {
        return areWithin(schema, keyword, exclusive, 1);
    }

    /// As [#areBelow], for a lower limit.
    boolean areAbove(Subschema schema, String keyword, String exclusive) {
        return areWithin(schema, keyword, exclusive, -1);
    }

    private boolean areWithin(Subschema schema, String keyword, String exclusive, int sign) {
        return limits(schema, keyword, exclusive, sign).stream()
                .allMatch(limit -> all.stream()
                        .flatMap(one -> limits(one, keyword, exclusive, sign).stream())
                        .anyMatch(own -> own.isWithin(limit)));
    }

    /// @param sign -1 turns lower limits into upper ones
    private static List<Limit> limits(Subschema schema, String keyword, String exclusive, int sign) {
        var limits = new ArrayList<Limit>();
        var factor = BigDecimal.valueOf(sign);
        if (schema.keyword(keyword) instanceof JsonNumber(var number)) {
            // In draft 4, the other keyword only says whether the limit itself is excluded.
            boolean isExcluded = new JsonBoolean(true).equals(schema.keyword(exclusive));
            limits.add(new Limit(number.multiply(factor), isExcluded));
        }
        if (schema.keyword(exclusive) instanceof JsonNumber(var number)) {
            limits.add(new Limit(number.multiply(factor), true));
        }
        return limits;
    }

    /// Whether all numbers are multiples of that of `schema`, if it has one.
    boolean areMultiples(Subschema schema) {
        return !(schema.keyword("multipleOf") instanceof JsonNumber(var factor))
                || factor.signum() == 0
                || all.stream()
                        .anyMatch(one -> one.keyword("multipleOf") instanceof JsonNumber(var own)
                                && own.remainder(factor).signum() == 0);
    }
}
