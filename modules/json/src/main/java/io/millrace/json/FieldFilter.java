package io.millrace.json;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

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
        return document.indexOf('{') >= 0 && matches(() -> JsonText.scan(document));
    }

    /// The same for UTF-8 of any size. It builds no tree, which would take many times that size.
    public boolean matches(ByteBuffer document) {
        return matches(() -> JsonText.scan(document));
    }

    private boolean matches(Supplier<JsonParser> source) {
        try (var parser = source.get()) {
            return parser.nextToken() != null && matches(parser, path) && parser.nextToken() == null;
        } catch (JacksonException | IllegalArgumentException _) {
            return false; // other text has no fields
        }
    }

    /// Reads the whole value that begins at the current token.
    private boolean matches(JsonParser parser, String rest) {
        return switch (parser.currentToken()) {
            case START_ARRAY -> {
                boolean hasMatch = false;
                while (parser.nextToken() != JsonToken.END_ARRAY) hasMatch |= matches(parser, rest);
                yield hasMatch;
            }
            case START_OBJECT -> hasMatchingMember(parser, rest);
            case VALUE_STRING ->
                rest.isEmpty()
                        && (wanted.equalsIgnoreCase(parser.getString())
                                || wanted.equalsIgnoreCase('"' + parser.getString() + '"'));
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
                rest.isEmpty()
                        && NUMBER.matcher(wanted).matches()
                        && JsonValues.readNumber(parser).compareTo(new BigDecimal(wanted)) == 0;
            default -> rest.isEmpty() && wanted.equalsIgnoreCase(parser.getString());
        };
    }

    /// Names may have dots themselves. Of members with the same name, the last one counts.
    private boolean hasMatchingMember(JsonParser parser, String rest) {
        var matchesByName = new HashMap<String, Boolean>();
        for (var name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            if (rest.equals(name)) matchesByName.put(name, matches(parser, ""));
            else if (rest.startsWith(name + "."))
                matchesByName.put(name, matches(parser, rest.substring(name.length() + 1)));
            else parser.skipChildren();
        }
        return matchesByName.containsValue(true);
    }
}
