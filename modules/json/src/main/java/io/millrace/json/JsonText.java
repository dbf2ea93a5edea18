package io.millrace.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import tools.jackson.core.JacksonException;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/// Single JSON values as text.
public final class JsonText {

    /// Less than a parser accepts by default, because a message nests its value in an array and an object.
    private static final int MAX_DEPTH = StreamReadConstraints.DEFAULT_MAX_DEPTH - 10;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    private static final String FIRST_CHARACTERS = "{[-0123456789tf";
    private static final String LAST_CHARACTERS = "}]0123456789e";

    private JsonText() {}

    /// A JSON string that stands for `text`.
    public static String quote(String text) {
        return new String(new JsonOutput().value(text).toBytes(), UTF_8);
    }

    /// As [#quote], but control characters and surrogates become their codes, so a line break is not `\n`.
    public static String quoteWithCodes(String text) {
        var quoted = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') quoted.append('\\').append(c);
            else if (c < ' ' || Character.isSurrogate(c)) quoted.append("\\u%04x".formatted((int) c));
            else quoted.append(c);
        }
        return quoted.append('"').toString();
    }

    /// Bytes as the text of a JSON string.
    public static String toBase64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    /// Whether the text is one JSON value other than a string or null, without spaces around it.
    public static boolean isJson(String text) {
        if (text.isEmpty()
                || FIRST_CHARACTERS.indexOf(text.charAt(0)) < 0
                || LAST_CHARACTERS.indexOf(text.charAt(text.length() - 1)) < 0) return false;
        try (var parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            parser.nextToken();
            parser.skipChildren();
            return parser.nextToken() == null;
        } catch (JacksonException _) {
            return false;
        }
    }
}
