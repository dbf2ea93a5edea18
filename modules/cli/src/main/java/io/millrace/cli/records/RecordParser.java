package io.millrace.cli.records;

import io.millrace.json.JsonStreams;
import io.millrace.registry.schema.RecordPart;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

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
    private @Nullable UnaryOperator<byte[]> valueEncoder;
    private @Nullable UnaryOperator<byte[]> keyEncoder;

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

    /// As [#encodeValuesWith], for keys.
    void encodeKeysWith(UnaryOperator<byte[]> encoder) {
        keyEncoder = encoder;
    }

    /// A record with these bytes as its value, such as the contents of a file.
    ///
    /// @throws IllegalArgumentException if the value cannot be encoded
    ProducerRecord<byte[], byte[]> fromValue(byte[] value) {
        return fromPair(key, value);
    }

    /// As [#fromValue], with a key of its own.
    ProducerRecord<byte[], byte[]> fromPair(byte @Nullable [] ownKey, byte[] value) {
        return encode(new ProducerRecord<>(topic, partition, null, ownKey, value, headers));
    }

    /// Whether a line is blank, and therefore cannot be a record: it has no key, or is no JSON for a schema.
    boolean isFiller(byte[] line) {
        if (separator == null ? valueEncoder == null : indexOf(line, separator) >= 0) return false;
        for (byte each : line) if (each != ' ' && each != '\t' && each != '\r') return false;
        return true;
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
        return fromPair(lineKey, value);
    }

    static int indexOf(byte[] bytes, byte[] pattern) {
        for (int at = 0; at + pattern.length <= bytes.length; at++) {
            if (Arrays.equals(bytes, at, at + pattern.length, pattern, 0, pattern.length)) return at;
        }
        return -1;
    }

    private ProducerRecord<byte[], byte[]> parseJson(byte[] line) {
        try (var json = JsonStreams.parser(line)) {
            json.nextToken();
            var record = fromJson(JsonRecord.read(json));
            if (json.nextToken() != null) throw new IllegalArgumentException("more than one JSON object in a line");
            return record;
        } catch (JacksonException e) {
            throw new IllegalArgumentException("not JSON: " + e.getOriginalMessage(), e);
        }
    }

    /// @throws IllegalArgumentException if the value cannot be encoded
    ProducerRecord<byte[], byte[]> fromJson(JsonRecord record) {

        var all = new ArrayList<>(headers);
        all.addAll(record.headers());
        var target = partition == null ? record.partition() : partition;
        return encode(
                new ProducerRecord<>(topic, target, record.timestampMs(), record.keyOr(key), record.value(), all));
    }

    /// A record that was read and decoded may still have its old schema id in a header, which readers would prefer.
    private ProducerRecord<byte[], byte[]> encode(ProducerRecord<byte[], byte[]> record) {
        if (keyEncoder == null && valueEncoder == null) return record;
        var newKey = record.key();
        if (keyEncoder != null && newKey != null) {
            try {
                newKey = keyEncoder.apply(newKey);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("the key: " + e.getMessage(), e);
            }
            record.headers().remove(RecordPart.KEY.header());
        }
        var newValue = record.value();
        if (valueEncoder != null && newValue != null) {
            newValue = valueEncoder.apply(newValue);
            record.headers().remove(RecordPart.VALUE.header());
        }
        return new ProducerRecord<>(topic, record.partition(), record.timestamp(), newKey, newValue, record.headers());
    }
}
