package io.millrace.json;

import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Selects JSON documents by the value of a field, such as `customer.city=Oslo`. Of an array, any item may match.
///
/// @param path   the names of the members, with dots between them
/// @param wanted the whole value, in upper or lower case; numbers are compared as numbers
public record FieldFilter(String path, String wanted) {

    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,400}(\\.\\d{1,400})?([eE][-+]?\\d{1,3})?");

    /// Reads `PATH=VALUE`; empty for other texts.
    public static Optional<FieldFilter> parse(String text) {
        var parts = text.split("=", 2);
        return parts.length < 2 || parts[0].isBlank()
                ? Optional.empty()
                : Optional.of(new FieldFilter(parts[0].strip(), parts[1].strip()));
    }

    /// Whether a text is JSON, and has the field with the value.
    public boolean matches(String document) {
        if (document.indexOf('{') < 0) return false;
        try {
            return matches(JsonValues.parse(document), path);
        } catch (IllegalArgumentException _) {
            return false; // other text has no fields
        }
    }

    private boolean matches(JsonValue value, String rest) {
        return switch (value) {
            case JsonArray(var items) -> {
                for (var item : items) if (matches(item, rest)) yield true;
                yield false;
            }
            case JsonObject(var members) -> hasMatch(members, rest);
            case JsonString(var text) ->
                rest.isEmpty() && (wanted.equalsIgnoreCase(text) || wanted.equalsIgnoreCase('"' + text + '"'));
            case JsonNumber(var number) ->
                rest.isEmpty() && NUMBER.matcher(wanted).matches() && number.compareTo(new BigDecimal(wanted)) == 0;
            case JsonBoolean _, JsonNull _ -> rest.isEmpty() && wanted.equalsIgnoreCase(JsonValues.print(value));
        };
    }

    /// Names may have dots themselves.
    private boolean hasMatch(Map<String, JsonValue> members, String rest) {
        for (var member : members.entrySet()) {
            var name = member.getKey();
            if (rest.equals(name) && matches(member.getValue(), "")) return true;
            if (rest.startsWith(name + ".") && matches(member.getValue(), rest.substring(name.length() + 1)))
                return true;
        }
        return false;
    }
}
