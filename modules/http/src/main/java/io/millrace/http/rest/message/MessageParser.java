package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.produce.NewMessage;
import io.millrace.http.rest.route.BodyMemory;
import io.millrace.http.rest.route.Problem;
import io.millrace.json.JsonStreams;
import io.millrace.model.TimeText;
import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;

/// Reads messages from JSON: one object, an array of them, or one after the other (JSON lines).
///
/// Text becomes its UTF-8 bytes. Every other value becomes the JSON text that the client has sent, so a number
/// keeps its digits and an object its order and spaces. What [MessageWriter] has written gives the same bytes
/// again.
final class MessageParser {

    /// In other encodings than UTF-8, the parser would not tell where a value is.
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
            .build();

    /// The objects of a message until it has its outcome, and its part of a batch beyond its key and value.
    private static final int MESSAGE_BYTES = 360;

    private static final int HEADER_BYTES = 240;
    private static final int KEY_BYTES = 120;
    private static final int MAX_SHORT_KEY_BYTES = 1 << 10;

    /// A text that is decoded is in memory as characters, as a string and as bytes. Each of these grows in steps.
    private static final int COPIES_OF_DECODED = 12;

    /// The messages are copied into batches, and the batches into a request.
    static final int COPIES_TO_WRITE = 2;

    /// Enough to recognize an encoding.
    private static final int HEAD_BYTES = 16;

    private static final byte[] BYTE_ORDER_MARK = "\ufeff".getBytes(UTF_8);

    private static final String EXAMPLE =
            "for example {\"key\": \"order-1\", \"value\": {\"total\": 9.90}}; /api/v1/openapi.json has all fields";

    /// For a body that is something else, such as a file.
    private static final String NO_MESSAGE =
            "a message is for example {\"key\": \"order-1\", \"value\": {\"total\": 9.90}};"
                    + " to write the body as it is, send Content-Type: application/octet-stream";

    /// Messages, and whether they are a batch: then the response is a list, too.
    ///
    /// @param keysJson the key of each message as the client has sent it, for the response
    /// @param topics   the field "topic" of each message; empty texts where it is missing
    record Parsed(List<NewMessage> messages, List<String> keysJson, List<String> topics, boolean isBatch) {}

    private final byte[] body;
    private final BodyMemory memory;
    private final JsonParser parser;
    private final Set<SchemaPart> withSchema;
    private final List<String> keysJson = new ArrayList<>();
    private final List<String> topics = new ArrayList<>();

    private MessageParser(byte[] body, Set<SchemaPart> withSchema, BodyMemory memory) {
        this.memory = memory;
        this.withSchema = withSchema;
        this.body = body;
        this.parser = FACTORY.createParser(ObjectReadContext.empty(), body);
    }

    static Parsed parse(byte[] body) throws Problem {
        return parse(body, Set.of(), BodyMemory.unlimited());
    }

    /// @param withSchema in these parts, a string keeps its quotes
    static Parsed parse(byte[] body, Set<SchemaPart> withSchema, BodyMemory memory) throws Problem {
        try {
            var parsed = new MessageParser(toPlainUtf8(body, memory), withSchema, memory).parse();
            memory.add((long) COPIES_TO_WRITE * body.length);
            return parsed;
        } catch (JacksonException e) {
            throw Problem.invalid(JsonStreams.describe(e), NO_MESSAGE);
        }
    }

    /// The unchanged JSON of each field of an object that has messages beside other things.
    static Map<String, byte[]> splitFields(byte[] body, String example, BodyMemory memory) throws Problem {
        var reader = new MessageParser(toPlainUtf8(body, memory), Set.of(), memory);
        try (var json = reader.parser) {
            if (json.nextToken() != JsonToken.START_OBJECT) throw Problem.invalid("the body is no object", example);
            var fields = new HashMap<String, byte[]>();
            for (var name = json.nextName(); name != null; name = json.nextName()) {
                var value = reader.readValue(json.nextToken());
                memory.add(MESSAGE_BYTES + 2L * name.length() + value.end() - value.start());
                if (fields.put(name, value.jsonBytes(reader.body)) != null)
                    throw Problem.invalid("the body has '%s' twice".formatted(name), example);
            }
            if (json.nextToken() != null) throw Problem.invalid("there is more after the object", example);
            return fields;
        } catch (JacksonException e) {
            throw Problem.invalid(JsonStreams.describe(e), example);
        }
    }

    /// A file from Windows may be in UTF-16, or begin with a byte-order mark.
    private static byte[] toPlainUtf8(byte[] body, BodyMemory memory) throws Problem {
        var head = Arrays.copyOf(body, Math.min(body.length, HEAD_BYTES));
        try {
            if (UserText.wideEncoding(head).isPresent()) {
                memory.add(COPIES_OF_DECODED / 2L * body.length);
                return UserText.decode(body).getBytes(UTF_8);
            }
        } catch (IOException e) {
            throw Problem.invalid("the body cannot be read: " + e.getMessage(), NO_MESSAGE);
        }
        boolean hasMark = Arrays.mismatch(head, BYTE_ORDER_MARK) == BYTE_ORDER_MARK.length;
        if (hasMark) memory.add(body.length);
        return hasMark ? Arrays.copyOfRange(body, BYTE_ORDER_MARK.length, body.length) : body;
    }

    private Parsed parse() throws Problem {
        var messages = new ArrayList<NewMessage>();
        boolean isArray = parser.nextToken() == JsonToken.START_ARRAY;
        if (isArray) parser.nextToken();
        for (var token = parser.currentToken(); token != null; token = parser.nextToken()) {
            if (isArray && token == JsonToken.END_ARRAY) {
                if (parser.nextToken() != null) throw Problem.invalid("there is more after the array", EXAMPLE);
                break;
            }
            int number = messages.size() + 1;
            if (token != JsonToken.START_OBJECT)
                throw Problem.invalid("message %d is not a JSON object".formatted(number), NO_MESSAGE);
            memory.add(MESSAGE_BYTES);
            try {
                messages.add(readMessage());
            } catch (Problem problem) {
                throw isArray || number > 1 ? problem.in("message " + number) : problem;
            }
        }
        if (messages.isEmpty() && !isArray) throw Problem.invalid("the body is empty", EXAMPLE);
        return new Parsed(messages, keysJson, topics, isArray || messages.size() > 1);
    }

    private NewMessage readMessage() throws Problem {
        var topic = "";
        Value key = Value.NULL;
        Value value = null;
        var headers = List.<NamedValue>of();
        Integer partition = null;
        Long timestamp = null;
        boolean isBase64 = false;
        boolean isKeyBase64 = false;
        boolean areHeadersBase64 = false;
        boolean hasOffset = false;
        boolean hasHeaderList = false;
        for (var name = parser.nextName(); name != null; name = parser.nextName()) {
            var token = parser.nextToken();
            hasOffset |= name.equals("offset");
            hasHeaderList |= name.equals("headers") && token == JsonToken.START_ARRAY;
            switch (name) {
                case "key" -> key = readValue(token);
                case "value" -> value = readValue(token);
                case "keyBase64" -> key = readBase64(token);
                case "valueBase64" -> value = readBase64(token);
                case "headers" -> headers = readHeaders(token);
                case "partition" -> partition = readPartition(token);
                case "timestamp" -> timestamp = readTimestamp(token);
                case "encoding" -> isBase64 = readEncoding(token);
                case "key_encoding" -> isKeyBase64 = readEncoding(token);
                case "headers_encoding" -> areHeadersBase64 = readEncoding(token);
                case "topic" -> topic = readTopic(token);
                case "offset", "time", "decoded", "receipt", "delivery_count" ->
                    parser.skipChildren(); // of its reading
                default -> throw Problem.invalid("a message has no field '%s'".formatted(name), EXAMPLE);
            }
        }
        if (value == null)
            throw Problem.invalid("a message has no value", "\"value\": null deletes the key in a compacted topic");
        var newHeaders = new ArrayList<Header>();
        for (var header : headers) newHeaders.add(header.toHeader(areHeadersBase64));
        if (key.content() != null) memory.add(keyBytes(key.end() - key.start()));
        if (isBase64 || isKeyBase64) memory.add(value.end() - value.start());
        keysJson.add(key.json(body));
        topics.add(!topics.isEmpty() && topics.getLast().equals(topic) ? topics.getLast() : counted(topic));
        // Only `millrace consume --json` prints both. Its strings hold the JSON of what it has decoded.
        boolean isJsonInStrings = hasOffset && hasHeaderList;
        var keyBytes = bytesOf(SchemaPart.KEY, key, isKeyBase64, isJsonInStrings);
        var valueBytes = bytesOf(SchemaPart.VALUE, value, isBase64, isJsonInStrings);
        return new NewMessage(keyBytes, valueBytes, newHeaders, partition, timestamp);
    }

    /// A key is kept as text for the response. A long key also counts for its copies in that response.
    private static long keyBytes(int length) {
        return KEY_BYTES + (length > MAX_SHORT_KEY_BYTES ? COPIES_OF_DECODED / 2L : 2L) * length;
    }

    private String counted(String text) throws Problem {
        memory.add(HEADER_BYTES + 2L * text.length());
        return text;
    }

    private NamedValue header(String name, Value value) throws Problem {
        memory.add(HEADER_BYTES + 4L * name.length() + 2L * (value.end() - value.start()));
        return new NamedValue(name, value);
    }

    /// The string at the parser. Its length is known from the body, before the parser allocates its characters.
    private String readString() throws Problem {
        int start = (int) parser.currentTokenLocation().getByteOffset();
        int end = start + 1;
        while (end < body.length && body[end] != '"') end += body[end] == '\\' ? 2 : 1;
        reserveForDecoding(end - start);
        return parser.getString();
    }

    private String readScalar() throws Problem {
        return parser.currentToken() == JsonToken.VALUE_STRING ? readString() : parser.getString();
    }

    /// The copies are garbage soon, apart from the result.
    private void reserveForDecoding(int length) throws Problem {
        memory.add(length);
        if (!memory.reserveBeside((COPIES_OF_DECODED - 1L) * length)) throw memory.refusal();
    }

    private @Nullable ByteBuffer bytesOf(SchemaPart part, Value value, boolean isBase64, boolean isJsonInStrings)
            throws Problem {
        return value.isString() && !isBase64 && !isJsonInStrings && withSchema.contains(part)
                ? part(value.start(), value.end())
                : value.bytes(isBase64);
    }

    /// A JSON value.
    ///
    /// @param start   of its text in the body
    /// @param end     of its text
    /// @param content what a string stands for, and the text of other values; null stands for null
    private record Value(int start, int end, @Nullable ByteBuffer content, boolean isString) {

        static final Value NULL = new Value(0, 0, null, false);

        @Nullable
        ByteBuffer bytes(boolean isBase64) throws Problem {
            if (content == null || !isBase64) return content;
            try {
                if (isString) return Base64.getDecoder().decode(content.duplicate());
            } catch (IllegalArgumentException _) {
                // refused below
            }
            throw Problem.invalid("a text is not in base64, although its encoding says so", "");
        }

        byte[] jsonBytes(byte[] body) {
            return content == null ? "null".getBytes(UTF_8) : Arrays.copyOfRange(body, start, end);
        }

        /// As the client has sent it.
        String json(byte[] body) {
            return content == null ? "null" : new String(body, start, end - start, UTF_8);
        }
    }

    private record NamedValue(String name, Value value) {

        Header toHeader(boolean isBase64) throws Problem {
            var bytes = value.bytes(isBase64);
            return new RecordHeader(name, bytes == null ? null : Utils.toArray(bytes));
        }
    }

    /// The bytes of a value are part of the body, unless they have to be decoded.
    private Value readValue(JsonToken token) throws Problem {
        if (token == JsonToken.VALUE_NULL) return Value.NULL;
        int start = (int) parser.currentTokenLocation().getByteOffset();
        if (token == JsonToken.VALUE_STRING) {
            int quote = PlainJsonText.endOf(body, start + 1);
            if (quote >= 0) return new Value(start, quote + 1, part(start + 1, quote), true);
            var content = readString();
            requireEncodable(content);
            return new Value(start, currentEnd(), ByteBuffer.wrap(content.getBytes(UTF_8)), true);
        }
        if (token.isScalarValue()) {
            int length = parser.getString().length();
            return new Value(start, start + length, part(start, start + length), false);
        }
        parser.skipChildren();
        int end = currentEnd();
        boolean isAscii = PlainJsonText.isAscii(body, start, end);
        if (!isAscii) reserveForDecoding(end - start);
        var content = isAscii
                ? part(start, end)
                : ByteBuffer.wrap(
                        new String(body, start, end - start, UTF_8).getBytes(UTF_8)); // replaces what is invalid
        return new Value(start, end, content, false);
    }

    private Value readBase64(JsonToken token) throws Problem {
        var text = readValue(token);
        memory.add(text.end() - text.start());
        return new Value(text.start(), text.end(), text.bytes(true), false);
    }

    private int currentEnd() {
        return (int) parser.currentLocation().getByteOffset();
    }

    private ByteBuffer part(int start, int end) {
        return ByteBuffer.wrap(body, start, end - start).slice();
    }

    /// Half of a surrogate pair has no bytes of its own: it would silently become a question mark.
    private static void requireEncodable(String text) throws Problem {
        int at = 0;
        while (at < text.length()) {
            int character = text.codePointAt(at);
            if (character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE)
                throw Problem.invalid("a text has half of a surrogate pair, which is no character", "");
            at += Character.charCount(character);
        }
    }

    private List<NamedValue> readHeaders(JsonToken token) throws Problem {
        if (token == JsonToken.VALUE_NULL) return List.of();
        if (token == JsonToken.START_ARRAY) return readHeaderList();
        if (token != JsonToken.START_OBJECT)
            throw Problem.invalid("the headers are not a JSON object", "for example {\"region\": \"EU\"}");
        var headers = new ArrayList<NamedValue>();
        for (var name = parser.nextName(); name != null; name = parser.nextName()) {
            requireEncodable(name);
            var first = parser.nextToken();
            if (first != JsonToken.START_ARRAY) {
                headers.add(header(name, readValue(first)));
                continue;
            }
            for (var each = parser.nextToken(); each != JsonToken.END_ARRAY; each = parser.nextToken())
                headers.add(header(name, readValue(each)));
        }
        return headers;
    }

    /// Headers as `millrace consume --json` prints them.
    private List<NamedValue> readHeaderList() throws Problem {
        var headers = new ArrayList<NamedValue>();
        for (var token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            if (token != JsonToken.START_OBJECT) throw invalidHeader();
            headers.add(readHeader());
        }
        return headers;
    }

    private NamedValue readHeader() throws Problem {
        String name = null;
        var value = Value.NULL;
        for (var field = parser.nextName(); field != null; field = parser.nextName()) {
            var token = parser.nextToken();
            if (field.equals("key") && token == JsonToken.VALUE_STRING) name = readString();
            else if (field.equals("value")) value = readValue(token);
            else if (field.equals("valueBase64")) value = readBase64(token);
            else throw invalidHeader();
        }
        if (name == null) throw invalidHeader();
        requireEncodable(name);
        return header(name, value);
    }

    private static Problem invalidHeader() {
        return Problem.invalid(
                "a header in a list is an object with a key and a value",
                "for example [{\"key\": \"region\", \"value\": \"EU\"}]");
    }

    private String readTopic(JsonToken token) throws Problem {
        parser.skipChildren();
        return token == JsonToken.VALUE_STRING ? readString() : "";
    }

    private @Nullable Integer readPartition(JsonToken token) throws Problem {
        if (token == JsonToken.VALUE_NULL) return null;
        if (token == JsonToken.VALUE_NUMBER_INT) {
            var digits = parser.getString();
            if (digits.matches("[0-9]{1,9}")) return Integer.valueOf(digits);
        }
        throw Problem.invalid("partition is not a whole number from 0", "");
    }

    private @Nullable Long readTimestamp(JsonToken token) throws Problem {
        if (token == JsonToken.VALUE_NULL) return null;
        var text = token.isScalarValue() ? readScalar() : "";
        if (token == JsonToken.VALUE_NUMBER_INT && text.matches("[0-9]{1,18}")) return Long.valueOf(text);
        try {
            if (token == JsonToken.VALUE_STRING)
                return Instant.parse(TimeText.toIso(text)).toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException _) {
            // refused below
        }
        throw Problem.invalid(
                "timestamp is neither milliseconds since 1970 nor a time", "for example \"2026-12-24T18:00:00Z\"");
    }

    private boolean readEncoding(JsonToken token) throws Problem {
        if (token == JsonToken.VALUE_NULL) return false;
        var name = token == JsonToken.VALUE_STRING ? readString() : "";
        if (name.equals("base64")) return true;
        throw Problem.invalid("the only encoding is base64", "leave it out for text and JSON");
    }
}
