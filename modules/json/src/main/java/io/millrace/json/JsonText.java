package io.millrace.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Base64;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;

/// Single JSON values as text.
public final class JsonText {

    /// Less than a parser accepts by default, because a message nests its value in an array and an object.
    private static final int MAX_DEPTH = StreamReadConstraints.DEFAULT_MAX_DEPTH - 10;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    /// A scan fails at a longer number, and at a longer string unless it skips the string.
    private static final int MAX_TOKEN_CHARS = 2 << 20;

    private static final JsonFactory SCANNERS = JsonFactory.builder()
            .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxStringLength(MAX_TOKEN_CHARS)
                    .build())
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
        return !text.isEmpty()
                && mayEncloseValue(text.charAt(0), text.charAt(text.length() - 1))
                && isOneValue(FACTORY.createParser(ObjectReadContext.empty(), text));
    }

    /// The same for UTF-8, without a copy.
    public static boolean isJson(ByteBuffer text) {
        return text.hasRemaining()
                && mayEncloseValue(text.get(text.position()), text.get(text.limit() - 1))
                && isOneValue(scan(text));
    }

    /// A parser that takes little memory for a document of any size.
    static JsonParser scan(ByteBuffer document) {
        var slice = new ArraySlice(document);
        return SCANNERS.createParser(ObjectReadContext.empty(), slice.array, slice.first, slice.length);
    }

    static JsonParser scan(String document) {
        return SCANNERS.createParser(ObjectReadContext.empty(), document);
    }

    private static boolean mayEncloseValue(int first, int last) {
        return FIRST_CHARACTERS.indexOf(first) >= 0 && LAST_CHARACTERS.indexOf(last) >= 0;
    }

    private static boolean isOneValue(JsonParser parser) {
        try (parser) {
            parser.nextToken();
            parser.skipChildren();
            return parser.nextToken() == null;
        } catch (JacksonException _) {
            return false;
        }
    }
}
