package io.millrace.registry.avro;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.avro.Schema;

/// Finds the types of a union that a JSON value can mean.
final class UnionBranches {

    private static final Set<Schema.Type> NAMED = Set.of(Schema.Type.ENUM, Schema.Type.FIXED);

    /// Before the name of a type that would otherwise be taken for a field or the key of a map.
    private static final String TYPE_MARK = "@type:";

    /// From the worst to the best. A loose fit needs rounding or a default value, or disregards a logical type.
    private enum Fit {
        NONE,
        LOOSE,
        EXACT
    }

    /// What is known about one place in a value. Without it, nested unions of records would take exponential time.
    private static final class Place {
        final Map<String, Fit> fitsByRecord = new HashMap<>();
        private final Map<Object, Place> children = new HashMap<>();

        /// @param key the name of a member, or the index of an item
        Place child(Object key, JsonValue value) {
            boolean isNested =
                    (value instanceof JsonObject object && !object.members().isEmpty())
                            || (value instanceof JsonArray(var items) && !items.isEmpty());
            return isNested ? children.computeIfAbsent(key, _ -> new Place()) : new Place();
        }
    }

    /// A type of a union with its value.
    ///
    /// @param isNamed whether the JSON has the name of the type around the value
    record Branch(Schema type, JsonValue value, boolean isNamed) {}

    private UnionBranches() {}

    /// The branch that a value is encoded as; empty if no type fits.
    static Optional<Branch> choose(Schema union, JsonValue value) {
        var marked = named(union, value, TYPE_MARK);
        if (marked.isPresent()) return marked;
        var best = best(union, value);
        var first = best.stream().findFirst().map(type -> new Branch(type, value, false));
        return best.size() == 1 ? first : named(union, value, "").or(() -> first);
    }

    /// The simplest JSON for a value of this type that is encoded as this type again.
    static JsonValue unambiguous(Schema union, Schema type, JsonValue value) {
        boolean isOnlyChoice = union.getTypes().size() == 2 && union.isNullable();
        if (isOnlyChoice && type.getType() != Schema.Type.MAP) return value;
        if (choose(union, value).equals(Optional.of(new Branch(type, value, false)))) return value;
        var named = new JsonObject(Map.of(type.getFullName(), value));
        return choose(union, named).equals(Optional.of(new Branch(type, value, true)))
                ? named
                : new JsonObject(Map.of(TYPE_MARK + type.getFullName(), value));
    }

    private static Optional<Branch> named(Schema union, JsonValue value, String prefix) {
        if (!(value instanceof JsonObject(var members)) || members.size() != 1) return Optional.empty();
        for (var type : union.getTypes()) {
            var content = members.get(prefix + type.getFullName());
            if (content != null) return Optional.of(new Branch(type, content, true));
        }
        return Optional.empty();
    }

    /// Empty if no type fits; more than one if the value is ambiguous.
    private static List<Schema> best(Schema union, JsonValue value) {
        var place = new Place();
        var fit = bestFit(union, value, place);
        if (fit == Fit.NONE) return List.of();
        var types = union.getTypes().stream()
                .filter(type -> fit(type, value, place) == fit)
                .toList();
        if (value instanceof JsonObject) return types;
        if (NAMED.contains(types.getFirst().getType()))
            return types.stream().filter(type -> NAMED.contains(type.getType())).toList();
        if (fit == Fit.LOOSE) {
            for (var type : types) if (type.getType() == Schema.Type.DOUBLE) return List.of(type);
        }
        return List.of(types.getFirst());
    }

    private static Fit bestFit(Schema union, JsonValue value, Place place) {
        var best = Fit.NONE;
        for (var type : union.getTypes()) best = Collections.max(List.of(best, fit(type, value, place)));
        return best;
    }

    private static Fit fitOfUnion(Schema union, JsonValue value, Place place) {
        var best = bestFit(union, value, place);
        if (best != Fit.NONE || !(value instanceof JsonObject(var members)) || members.size() != 1) return best;
        for (var type : union.getTypes()) {
            var named = members.get(type.getFullName());
            if (named != null) return fit(type, named, place.child(type.getFullName(), named));
        }
        return Fit.NONE;
    }

    private static Fit fit(Schema schema, JsonValue value, Place place) {
        if (schema.isUnion()) return fitOfUnion(schema, value, place);
        if (!AvroEncoder.fits(schema, value)) return Fit.NONE;
        if (!AvroEncoder.fitsLogicalType(schema, value)) return Fit.LOOSE;
        return switch (value) {
            case JsonNumber(var number) -> isRounded(schema, number) ? Fit.LOOSE : Fit.EXACT;
            case JsonArray(var items) -> fitOfItems(schema.getElementType(), items, place);
            case JsonObject object -> fitOfObject(schema, object, place);
            default -> Fit.EXACT;
        };
    }

    private static Fit fitOfObject(Schema schema, JsonObject object, Place place) {
        if (schema.getType() == Schema.Type.RECORD)
            return place.fitsByRecord.computeIfAbsent(schema.getFullName(), _ -> fitOfFields(schema, object, place));
        var worst = Fit.EXACT;
        for (var member : object.members().entrySet()) {
            var fit = fit(schema.getValueType(), member.getValue(), place.child(member.getKey(), member.getValue()));
            worst = Collections.min(List.of(worst, fit));
        }
        return worst;
    }

    private static Fit fitOfFields(Schema schema, JsonObject object, Place place) {
        var worst = Fit.EXACT;
        for (var field : schema.getFields()) {
            var member = object.get(field.name());
            worst = Collections.min(List.of(
                    worst,
                    member == null ? Fit.LOOSE : fit(field.schema(), member, place.child(field.name(), member))));
        }
        return worst;
    }

    private static Fit fitOfItems(Schema schema, List<JsonValue> items, Place place) {
        var worst = Fit.EXACT;
        for (int i = 0; i < items.size(); i++)
            worst = Collections.min(List.of(worst, fit(schema, items.get(i), place.child(i, items.get(i)))));
        return worst;
    }

    private static boolean isRounded(Schema schema, BigDecimal number) {
        var decoded = switch (schema.getType()) {
            case FLOAT -> JsonNumber.ofFloating(number.floatValue());
            case DOUBLE -> JsonNumber.ofFloating(number.doubleValue());
            default -> new JsonNumber(number);
        };
        return decoded instanceof JsonNumber(var stored) && stored.compareTo(number) != 0;
    }
}
