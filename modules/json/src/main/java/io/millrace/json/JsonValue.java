package io.millrace.json;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON value. Numbers keep their digits, and objects the order of their members.
public sealed interface JsonValue {

    /// `null`
    record JsonNull() implements JsonValue {}

    /// @param value `true` or `false`
    record JsonBoolean(boolean value) implements JsonValue {}

    /// @param text without quotes and escapes
    record JsonString(String text) implements JsonValue {}

    /// @param value with the digits of the document: `1.50` stays `1.50`
    record JsonNumber(BigDecimal value) implements JsonValue {

        public static JsonNumber of(long value) {
            return new JsonNumber(BigDecimal.valueOf(value));
        }

        /// JSON has no numbers for infinity and NaN; they become strings.
        public static JsonValue ofFloating(double value) {
            return Double.isFinite(value)
                    ? new JsonNumber(new BigDecimal(Double.toString(value)))
                    : new JsonString(Double.toString(value));
        }

        /// As [#ofFloating(double)], with the digits of a `float`.
        public static JsonValue ofFloating(float value) {
            return Float.isFinite(value)
                    ? new JsonNumber(new BigDecimal(Float.toString(value)))
                    : ofFloating((double) value);
        }
    }

    /// @param items in order; nobody changes the list
    record JsonArray(List<JsonValue> items) implements JsonValue {

        /// An array of strings.
        public static JsonArray ofTexts(Iterable<String> texts) {
            var items = new ArrayList<JsonValue>();
            for (var text : texts) items.add(new JsonString(text));
            return new JsonArray(items);
        }
    }

    /// The methods that name a type return null if the member is missing or `null`, and throw an
    /// [IllegalArgumentException] that names the member if it is of another type.
    ///
    /// @param members by name, in the order of the document; nobody changes the map
    record JsonObject(Map<String, JsonValue> members) implements JsonValue {

        /// Null if there is no such member.
        public @Nullable JsonValue get(String name) {
            return members.get(name);
        }

        public boolean isEmpty() {
            return members.isEmpty();
        }

        public @Nullable String string(String name) {
            return switch (members.get(name)) {
                case null -> null;
                case JsonNull _ -> null;
                case JsonString(var text) -> text;
                default -> throw wrongType(name, "a string");
            };
        }

        public @Nullable Integer integer(String name) {
            return switch (members.get(name)) {
                case null -> null;
                case JsonNull _ -> null;
                case JsonNumber(var number) when isInteger(number) -> number.intValueExact();
                default -> throw wrongType(name, "a whole number of 32 bits");
            };
        }

        public @Nullable Boolean flag(String name) {
            return switch (members.get(name)) {
                case null -> null;
                case JsonNull _ -> null;
                case JsonBoolean(var value) -> value;
                default -> throw wrongType(name, "true or false");
            };
        }

        public @Nullable JsonObject object(String name) {
            return switch (members.get(name)) {
                case null -> null;
                case JsonNull _ -> null;
                case JsonObject object -> object;
                default -> throw wrongType(name, "an object");
            };
        }

        /// The objects of an array; none if the member is missing or `null`.
        public List<JsonObject> objects(String name) {
            return switch (members.get(name)) {
                case null -> List.of();
                case JsonNull _ -> List.of();
                case JsonArray(var items)
                when items.stream().allMatch(JsonObject.class::isInstance) ->
                    items.stream().map(JsonObject.class::cast).toList();
                default -> throw wrongType(name, "an array of objects");
            };
        }

        private static boolean isInteger(BigDecimal number) {
            return number.scale() <= 0 && number.abs().compareTo(BigDecimal.valueOf(Integer.MAX_VALUE)) <= 0;
        }

        private static IllegalArgumentException wrongType(String name, String wanted) {
            return new IllegalArgumentException("\"" + name + "\" is not " + wanted);
        }
    }
}
