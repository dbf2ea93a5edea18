package io.millrace.registry.protobuf;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Messages of Google that have a JSON form of their own, such as a timestamp as text.
final class WellKnownTypes {

    private static final String PREFIX = "google.protobuf.";

    /// Messages with one scalar value, which is their JSON form.
    private static final Set<String> WRAPPERS = Set.of(
            "DoubleValue",
            "FloatValue",
            "Int64Value",
            "UInt64Value",
            "Int32Value",
            "UInt32Value",
            "BoolValue",
            "StringValue",
            "BytesValue");

    private WellKnownTypes() {}

    /// @param message the complete name of the type of `value`
    /// @throws ArithmeticException or [java.time.DateTimeException] if a time is out of range
    static JsonValue toJson(String message, JsonObject value) {
        if (!message.startsWith(PREFIX)) return value;
        return switch (message.substring(PREFIX.length())) {
            case "Timestamp" ->
                new JsonString(Instant.ofEpochSecond(number(value, "seconds"), number(value, "nanos"))
                        .toString());
            case "Duration" -> duration(value);
            case "Struct" -> member(value, "fields", new JsonObject(Map.of()));
            case "ListValue" -> member(value, "values", new JsonArray(List.of()));
            case "Value" -> anyOf(value);
            case String name -> WRAPPERS.contains(name) ? member(value, "value", new JsonNull()) : value;
        };
    }

    /// What [#toJson] made of a message, as an object with the fields of the message again. Other values stay as they
    /// are.
    static JsonValue fromJson(String message, JsonValue value) {
        if (!message.startsWith(PREFIX)) return value;
        return switch (message.substring(PREFIX.length())) {
            case "Timestamp" -> value instanceof JsonString(var text) ? timestamp(text, value) : value;
            case "Duration" -> value instanceof JsonString(var text) ? duration(text, value) : value;
            case "Struct" -> new JsonObject(Map.of("fields", value));
            case "ListValue" -> new JsonObject(Map.of("values", value));
            case "Value" -> new JsonObject(Map.of(kindOf(value), value instanceof JsonNull ? JsonNumber.of(0) : value));
            case String name -> WRAPPERS.contains(name) ? new JsonObject(Map.of("value", value)) : value;
        };
    }

    private static JsonValue timestamp(String text, JsonValue otherwise) {
        try {
            var time = Instant.parse(text);
            return time(time.getEpochSecond(), time.getNano());
        } catch (DateTimeParseException _) {
            return otherwise;
        }
    }

    private static JsonValue duration(String text, JsonValue otherwise) {
        if (!text.matches("-?[0-9]{1,12}(\\.[0-9]{1,9})?s")) return otherwise;
        var seconds = new BigDecimal(text.substring(0, text.length() - 1));
        return time(
                seconds.longValue(),
                seconds.remainder(BigDecimal.ONE).movePointRight(9).intValue());
    }

    private static JsonObject time(long seconds, int nanos) {
        return new JsonObject(Map.of("seconds", JsonNumber.of(seconds), "nanos", JsonNumber.of(nanos)));
    }

    /// The field of `google.protobuf.Value` for a value.
    private static String kindOf(JsonValue value) {
        return switch (value) {
            case JsonNull _ -> "null_value";
            case JsonNumber _ -> "number_value";
            case JsonString _ -> "string_value";
            case JsonBoolean _ -> "bool_value";
            case JsonObject _ -> "struct_value";
            case JsonArray _ -> "list_value";
        };
    }

    private static JsonValue duration(JsonObject value) {
        var seconds = BigDecimal.valueOf(number(value, "seconds")).add(BigDecimal.valueOf(number(value, "nanos"), 9));
        return new JsonString(seconds.stripTrailingZeros().toPlainString() + "s");
    }

    /// The only member that is set.
    private static JsonValue anyOf(JsonObject value) {
        return value.isEmpty() || value.members().containsKey("null_value")
                ? new JsonNull()
                : value.members().values().iterator().next();
    }

    private static JsonValue member(JsonObject value, String name, JsonValue otherwise) {
        var member = value.get(name);
        return member == null ? otherwise : member;
    }

    private static long number(JsonObject value, String name) {
        return value.get(name) instanceof JsonNumber(var number) ? number.longValueExact() : 0;
    }
}
