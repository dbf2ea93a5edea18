package io.millrace.http.rest.route;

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
