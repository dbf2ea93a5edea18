package io.millrace.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.json.JsonValues;
import io.millrace.json.TreeBudget;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.FramedPayload;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.SchemaId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// How a key or a value is shown and searched, by the command line, the REST API and the console alike. Numbers are
/// read as Kafka's serializers write them.
public enum Decoding {
    /// JSON by the schema whose id the data has.
    SCHEMA,
    /// The same, but the value of an Avro union names its type if it would be written back as another type.
    LOSSLESS,
    TEXT,
    HEX,
    SHORT,
    INT,
    LONG,
    FLOAT,
    DOUBLE;

    /// The names, for help texts and errors.
    public static final String NAMES = "schema, lossless, text, hex, short, int, long, float or double";

    /// Data that becomes a string is in memory as bytes up to three times, as characters, and as the string.
    /// Arrays of that size also leave gaps in the heap.
    private static final long COPIES_FOR_TEXT = 7;

    /// The data, and the payload that a schema reads.
    private static final long COPIES_BESIDE_TREE = 2;

    /// The data as text; empty if it is not of this kind.
    ///
    /// @param header     the value of the header with the schema id; null without that header
    /// @param onMismatch is told why data does not match its schema
    public Optional<String> decode(
            ByteBuffer data,
            @Nullable ByteBuffer header,
            Function<SchemaId, SchemaAnswer> schemas,
            Consumer<String> onMismatch) {
        return decode(data, header, schemas, onMismatch, _ -> true);
    }

    /// The same, but also empty if the decoding does not get its memory.
    ///
    /// @param reserve is asked whether the data and its decoding may take so many bytes in all
    public Optional<String> decode(
            ByteBuffer data,
            @Nullable ByteBuffer header,
            Function<SchemaId, SchemaAnswer> schemas,
            Consumer<String> onMismatch,
            LongPredicate reserve) {
        if (!needsRegistry() && !reserve.test(COPIES_FOR_TEXT * data.remaining())) return Optional.empty();
        return switch (this) {
            case SCHEMA, LOSSLESS ->
                FramedPayload.read(header, data).flatMap(framed -> {
                    var answer = schemas.apply(framed.id());
                    if (!(answer instanceof SchemaAnswer.Found) || !reserve.test(COPIES_FOR_TEXT * data.remaining()))
                        return Optional.empty();
                    return TreeBudget.within(
                            treeBytes -> reserve.test(COPIES_BESIDE_TREE * data.remaining() + treeBytes),
                            budget -> bySchema(framed, answer, onMismatch, budget));
                });
            case TEXT -> Optional.of(UTF_8.decode(data.slice()).toString());
            case HEX -> Optional.of(hex(data));
            case SHORT -> number(data, Short.BYTES, ByteBuffer::getShort);
            case INT -> number(data, Integer.BYTES, ByteBuffer::getInt);
            case LONG -> number(data, Long.BYTES, ByteBuffer::getLong);
            case FLOAT -> number(data, Float.BYTES, ByteBuffer::getFloat);
            case DOUBLE -> number(data, Double.BYTES, ByteBuffer::getDouble);
        };
    }

    /// The decoding with one of the [#NAMES], in upper or lower case.
    public static Optional<Decoding> named(String name) {
        return Arrays.stream(values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst();
    }

    /// Whether it asks for schemas.
    public boolean needsRegistry() {
        return this == SCHEMA || this == LOSSLESS;
    }

    private Optional<String> bySchema(
            FramedPayload framed, SchemaAnswer answer, Consumer<String> onMismatch, TreeBudget budget) {
        if (!(answer instanceof SchemaAnswer.Found(var schemas, boolean isFirstDefault))) return Optional.empty();
        var readers = new ArrayList<>(schemas);
        if (this == LOSSLESS) readers.replaceAll(ParsedSchema::asLosslessReader);
        return switch (framed.decode(readers, isFirstDefault, budget)) {
            case DecodedRecord.Decoded(var value) -> Optional.of(JsonValues.print(value, budget));
            case DecodedRecord.Mismatch mismatch -> {
                onMismatch.accept("a record does not match schema %s: %s".formatted(framed.id(), mismatch.message()));
                yield Optional.empty();
            }
        };
    }

    private static String hex(ByteBuffer data) {
        var bytes = new byte[data.remaining()];
        data.slice().get(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static Optional<String> number(ByteBuffer data, int sizeBytes, Function<ByteBuffer, Number> reader) {
        return data.remaining() == sizeBytes
                ? Optional.of(reader.apply(data.slice()).toString())
                : Optional.empty();
    }
}
