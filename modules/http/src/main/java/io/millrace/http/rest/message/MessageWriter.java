package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.read.StoredMessage;
import io.millrace.json.JsonOutput;
import io.millrace.json.JsonOutput.Form;
import io.millrace.json.JsonText;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Writes messages as JSON. [MessageParser] reads this, and gives the same bytes.
///
/// A value that is JSON stands as it is, so a number keeps its digits; other text becomes a string. Keys and
/// headers are always strings, so that their type does not depend on their content. What is not UTF-8 is in
/// base64, and a field says so.
public final class MessageWriter {

    private static final String BASE64 = "base64";
    private static final char REPLACEMENT = '\uFFFD';

    /// Always with milliseconds, so that the texts sort as the times do.
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private MessageWriter() {}

    public static void write(String topic, StoredMessage message, JsonOutput out) {
        write(topic, message, true, out);
    }

    /// @param mayBeJson whether a value that is JSON stands as it is; else it is a string like other text
    public static void write(String topic, StoredMessage message, boolean mayBeJson, JsonOutput out) {
        writeFields(topic, message, mayBeJson, out.startObject());
        out.endObject();
    }

    /// Writes into an object that has further fields.
    public static void writeFields(String topic, StoredMessage message, JsonOutput out) {
        writeFields(topic, message, true, out);
    }

    private static void writeFields(String topic, StoredMessage message, boolean mayBeJson, JsonOutput out) {
        out.field("topic", topic)
                .field("partition", message.partition())
                .field("offset", message.offset())
                .field("timestamp", message.timestamp())
                .field("time", time(message.timestamp()));
        writeContent(message, mayBeJson, out);
    }

    /// A timestamp in ISO 8601, in UTC; null for a message without a timestamp.
    static @Nullable String time(long timestampMs) {
        return timestampMs == -1 ? null : TIME.format(Instant.ofEpochMilli(timestampMs));
    }

    /// The fields for key, value and headers.
    static void writeContent(StoredMessage message, boolean mayBeJson, JsonOutput out) {
        writeText("key", message.key(), "key_encoding", false, out);
        writeText("value", message.value(), "encoding", mayBeJson, out);
        writeHeaders(message, out);
    }

    private static void writeText(
            String name, @Nullable ByteBuffer bytes, String encodingName, boolean mayBeJson, JsonOutput out) {
        if (bytes == null) {
            out.nullField(name);
            return;
        }
        if (bytes.remaining() > StoredMessage.MAX_COPIED_BYTES) {
            if (!Utf8Text.isValid(bytes))
                out.name(name).deferredValue(bytes, Form.BASE64).field(encodingName, BASE64);
            else out.name(name).deferredValue(bytes, mayBeJson && JsonText.isJson(bytes) ? Form.JSON : Form.TEXT);
            return;
        }
        var text = decode(bytes);
        if (text == null) out.base64Field(name, Utils.toArray(bytes)).field(encodingName, BASE64);
        else if (mayBeJson && JsonText.isJson(text)) out.jsonField(name, text);
        else out.field(name, text);
    }

    /// Headers by name; several with the same name are an array. All are in base64 if one has to be.
    private static void writeHeaders(StoredMessage message, JsonOutput out) {
        Map<String, List<@Nullable ByteBuffer>> byName = new LinkedHashMap<>();
        boolean isText = true;
        for (var header : message.headers()) {
            var bytes = header.value() == null ? null : ByteBuffer.wrap(header.value());
            if (bytes != null && !Utf8Text.isValid(bytes)) isText = false;
            byName.computeIfAbsent(header.key(), _ -> new ArrayList<>()).add(bytes);
        }
        out.startObject("headers");
        for (var entry : byName.entrySet()) {
            var values = entry.getValue();
            if (values.size() == 1) {
                writeHeader(values.getFirst(), isText, out.name(entry.getKey()));
                continue;
            }
            out.startArray(entry.getKey());
            for (var value : values) writeHeader(value, isText, out);
            out.endArray();
        }
        out.endObject();
        if (!isText) out.field("headers_encoding", BASE64);
    }

    private static void writeHeader(@Nullable ByteBuffer value, boolean isText, JsonOutput out) {
        if (value == null) out.nullValue();
        else if (value.remaining() <= StoredMessage.MAX_COPIED_BYTES) out.value(headerText(value, isText));
        else out.deferredValue(value, isText ? Form.TEXT : Form.BASE64);
    }

    private static String headerText(ByteBuffer value, boolean isText) {
        var bytes = Utils.toArray(value);
        return isText ? new String(bytes, UTF_8) : JsonText.toBase64(bytes);
    }

    /// The text that these bytes stand for; null if they are not UTF-8.
    private static @Nullable String decode(ByteBuffer bytes) {
        var text = bytes.hasArray()
                ? new String(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining(), UTF_8)
                : new String(Utils.toArray(bytes), UTF_8);
        return text.indexOf(REPLACEMENT) < 0 || Utf8Text.isValid(bytes) ? text : null;
    }
}
