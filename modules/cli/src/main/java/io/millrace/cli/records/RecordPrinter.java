package io.millrace.cli.records;

import io.millrace.cli.command.StandardOutput;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// Prints records in the format of `--format`.
///
/// @param delimiter printed after each record; JSON records always end with a newline
public record RecordPrinter(
        Format format, boolean timestamps, boolean headers, boolean keys, String delimiter, StandardOutput out) {

    private static final byte[] NULL = "null".getBytes(StandardCharsets.US_ASCII);

    void print(ConsumerRecord<byte[], byte[]> record) {
        switch (format) {
            case Format.JsonLines() -> out.println(Json.toJson(toJson(record)));
            case Format.Templated(var template) -> {
                template.print(record, out);
                out.print(delimiter);
            }
            case Format.Plain(var codec) -> {
                if (timestamps) out.print(TimestampFormat.formatUtc(record.timestamp()) + "\t");
                if (headers) {
                    printHeaders(record, codec, out);
                    out.print("\t");
                }
                if (keys) {
                    printBytes(record.key(), codec, out);
                    out.print("\t");
                }
                printBytes(record.value(), codec, out);
                out.print(delimiter);
            }
        }
    }

    /// Whether it prints the bytes of each value, and nothing else but the delimiter.
    boolean printsOnlyValues() {
        return format.equals(new Format.Plain(Codec.TEXT)) && !timestamps && !headers && !keys;
    }

    /// The same format for another output.
    RecordPrinter to(StandardOutput other) {
        return new RecordPrinter(format, timestamps, headers, keys, delimiter, other);
    }

    static void printBytes(byte @Nullable [] bytes, Codec codec, StandardOutput out) {
        out.write(bytes == null ? NULL : codec.encode(bytes));
    }

    /// Prints headers as `name=value,name=value`.
    static void printHeaders(ConsumerRecord<byte[], byte[]> record, Codec codec, StandardOutput out) {
        boolean first = true;
        for (var header : record.headers()) {
            if (!first) out.print(",");
            first = false;
            out.print(header.key() + "=");
            printBytes(header.value(), codec, out);
        }
    }

    private static Map<String, @Nullable Object> toJson(ConsumerRecord<byte[], byte[]> record) {
        var tree = Json.object(
                "topic", record.topic(),
                "partition", record.partition(),
                "offset", record.offset(),
                "timestamp", record.timestamp());
        putField(tree, "key", record.key());
        putField(tree, "value", record.value());
        tree.put("headers", headersToJson(record.headers().toArray()));
        return tree;
    }

    /// Headers as a JSON list of `key` and `value`.
    public static List<Object> headersToJson(Header[] headers) {
        var list = new ArrayList<Object>();
        for (var header : headers) {
            var tree = Json.object("key", header.key());
            putField(tree, "value", header.value());
            list.add(tree);
        }
        return list;
    }

    /// Adds a field to a JSON object: text as `name`, bytes that are not UTF-8 as `name` + `Base64`.
    public static void putField(Map<String, @Nullable Object> tree, String name, byte @Nullable [] bytes) {
        if (bytes == null) {
            tree.put(name, null);
            return;
        }
        var text = Codec.utf8(bytes);
        if (text != null) tree.put(name, text);
        else tree.put(name + "Base64", new String(Codec.BASE64.encode(bytes), StandardCharsets.US_ASCII));
    }
}
