package io.millrace.cli.records;

import io.millrace.json.JsonStreams;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/// Parses one line or file of input into a record for the producer.
///
/// Key, partition and headers that the input does not contain come from the flags.
final class RecordParser {

    private final String topic;
    private final Format format;
    private final byte @Nullable [] separator;
    private final byte @Nullable [] key;
    private final @Nullable Integer partition;
    private final List<Header> headers;
    private UnaryOperator<byte[]> valueEncoder = UnaryOperator.identity();

    /// @param separator separates key and value in a line; null if the whole line is the value
    RecordParser(
            String topic,
            Format format,
            @Nullable String separator,
            @Nullable String key,
            @Nullable Integer partition,
            List<Header> headers) {
        this.topic = topic;
        this.format = format;
        this.separator = separator == null ? null : separator.getBytes(StandardCharsets.UTF_8);
        this.key = key == null ? null : key.getBytes(StandardCharsets.UTF_8);
        this.partition = partition;
        this.headers = List.copyOf(headers);
    }

    /// Encodes all values that are not null.
    ///
    /// @param encoder throws an [IllegalArgumentException] if it cannot encode one
    void encodeValuesWith(UnaryOperator<byte[]> encoder) {
        valueEncoder = encoder;
    }

    /// A record with these bytes as its value, such as the contents of a file.
    ///
    /// @throws IllegalArgumentException if the value cannot be encoded
    ProducerRecord<byte[], byte[]> fromValue(byte[] value) {
        return new ProducerRecord<>(topic, partition, null, key, valueEncoder.apply(value), headers);
    }

    /// Parses a line of input, without its newline.
    ///
    /// @throws IllegalArgumentException if it is not in the format
    ProducerRecord<byte[], byte[]> parseLine(byte[] line) {
        return switch (format) {
            case Format.JsonLines() -> parseJson(line);
            case Format.Plain(var codec) -> parseText(line, codec);
            case Format.Templated _ -> throw new IllegalArgumentException("a template is only for output");
        };
    }

    private ProducerRecord<byte[], byte[]> parseText(byte[] line, Codec codec) {
        if (separator == null) return fromValue(codec.decode(line));
        int at = indexOf(line, separator);
        if (at < 0) {
            throw new IllegalArgumentException(
                    "no '" + new String(separator, StandardCharsets.UTF_8) + "' between key and value");
        }
        var lineKey = codec.decode(Arrays.copyOfRange(line, 0, at));
        var value = codec.decode(Arrays.copyOfRange(line, at + separator.length, line.length));
        return new ProducerRecord<>(topic, partition, null, lineKey, valueEncoder.apply(value), headers);
    }

    static int indexOf(byte[] bytes, byte[] pattern) {
        for (int at = 0; at + pattern.length <= bytes.length; at++) {
            if (Arrays.equals(bytes, at, at + pattern.length, pattern, 0, pattern.length)) return at;
        }
        return -1;
    }

    /// Parses the JSON that `consume --format json` prints. Its fields `topic` and `offset` are ignored.
    private ProducerRecord<byte[], byte[]> parseJson(byte[] line) {
        byte[] recordKey = key;
        byte[] value = null;
        var recordPartition = partition;
        Long timestampMs = null;
        boolean hasValue = false;
        var all = new ArrayList<>(headers);
        try (var json = JsonStreams.parser(line)) {
            if (json.nextToken() != JsonToken.START_OBJECT) throw new IllegalArgumentException("not a JSON object");
            for (var name = json.nextName(); name != null; name = json.nextName()) {
                json.nextToken();
                switch (name) {
                    case "key" -> recordKey = textBytes(json);
                    case "keyBase64" -> recordKey = base64Bytes(json);
                    case "value" -> {
                        value = textBytes(json);
                        hasValue = true;
                    }
                    case "valueBase64" -> {
                        value = base64Bytes(json);
                        hasValue = true;
                    }
                    case "partition" -> {
                        var number = longOrNull(json);
                        if (partition == null)
                            recordPartition = number == null ? null : Integer.valueOf(toPartition(number));
                    }
                    case "timestamp" -> timestampMs = longOrNull(json);
                    case "headers" -> all.addAll(headers(json));
                    case "topic", "offset" -> json.skipChildren();
                    default ->
                        throw new IllegalArgumentException("unknown field \"" + name
                                + "\"; fields: key, value, headers, partition, timestamp, keyBase64, valueBase64");
                }
            }
            if (json.nextToken() != null) throw new IllegalArgumentException("more than one JSON object in a line");
        } catch (JacksonException e) {
            throw new IllegalArgumentException("not JSON: " + e.getOriginalMessage(), e);
        }
        if (!hasValue) throw new IllegalArgumentException("no field \"value\"");
        var encoded = value == null ? null : valueEncoder.apply(value);
        return new ProducerRecord<>(topic, recordPartition, timestampMs, recordKey, encoded, all);
    }

    private static @Nullable Long longOrNull(JsonParser json) {
        if (json.currentToken() == JsonToken.VALUE_NULL) return null;
        if (json.currentToken() != JsonToken.VALUE_NUMBER_INT) {
            throw new IllegalArgumentException("\"" + json.currentName() + "\" is not a whole number");
        }
        return json.getLongValue();
    }

    private static int toPartition(long number) {
        if (number < 0 || number > Integer.MAX_VALUE) throw new IllegalArgumentException("no partition " + number);
        return (int) number;
    }

    /// The bytes of a string; the JSON text of any other value; null for null.
    private static byte @Nullable [] textBytes(JsonParser json) {
        return switch (json.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_STRING -> json.getString().getBytes(StandardCharsets.UTF_8);
            default -> {
                var copy = new StringWriter();
                try (var generator = JsonStreams.generator(copy)) {
                    generator.copyCurrentStructure(json);
                }
                yield copy.toString().getBytes(StandardCharsets.UTF_8);
            }
        };
    }

    private static byte @Nullable [] base64Bytes(JsonParser json) {
        return json.currentToken() == JsonToken.VALUE_NULL
                ? null
                : Codec.BASE64.decode(json.getString().getBytes(StandardCharsets.US_ASCII));
    }

    /// Parses `{"name":"value"}`, or `[{"key":"name","value":"value"}]`, which allows repeated names.
    private static List<Header> headers(JsonParser json) {
        var headers = new ArrayList<Header>();
        switch (json.currentToken()) {
            case VALUE_NULL -> {}
            case START_OBJECT -> {
                for (var name = json.nextName(); name != null; name = json.nextName()) {
                    json.nextToken();
                    headers.add(new RecordHeader(name, textBytes(json)));
                }
            }
            case START_ARRAY -> {
                while (json.nextToken() == JsonToken.START_OBJECT) headers.add(header(json));
                if (json.currentToken() != JsonToken.END_ARRAY) {
                    throw new IllegalArgumentException("\"headers\" contains something that is not an object");
                }
            }
            default -> throw new IllegalArgumentException("\"headers\" is neither an object nor a list");
        }
        return headers;
    }

    private static Header header(JsonParser json) {
        String name = null;
        byte[] value = null;
        for (var field = json.nextName(); field != null; field = json.nextName()) {
            json.nextToken();
            switch (field) {
                case "key" -> name = json.getString();
                case "value" -> value = textBytes(json);
                case "valueBase64" -> value = base64Bytes(json);
                default -> throw new IllegalArgumentException("unknown field \"" + field + "\" in a header");
            }
        }
        if (name == null) throw new IllegalArgumentException("a header without \"key\"");
        return new RecordHeader(name, value);
    }
}
