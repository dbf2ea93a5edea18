package io.millrace.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.json.JsonValues;
import io.millrace.json.TreeBudget;
import io.millrace.model.HeapSize;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.EncodedRecord;
import io.millrace.registry.schema.ParseResult;
import io.millrace.registry.schema.ParseResult.Parsed;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.ParsedSize;
import io.millrace.registry.schema.SchemaSource;
import io.millrace.registry.schema.SchemaType;
import io.millrace.registry.state.RecentSchemas;
import io.millrace.registry.state.RegistryRecord.SchemaChange;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.SchemaContent;
import io.millrace.registry.state.SchemaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the sizes that the limits of the registry assume with real objects.
class SchemaMemoryTest {

    /// A schema whose `@` stands for a list of parts, in which `#` stands for their number.
    enum Shape {
        PROTOBUF_EVENTS(
                SchemaType.PROTOBUF,
                "syntax = \"proto3\"; package shop; @",
                "message Event# { string id = 1; int64 amount = 2; }",
                " "),
        PROTOBUF_FIELDS(SchemaType.PROTOBUF, "syntax=\"proto3\";message M{@}", "bool a#=#;", ""),
        PROTOBUF_EMPTY_MESSAGES(SchemaType.PROTOBUF, "syntax=\"proto3\";@", "message M#{}", ""),
        PROTOBUF_IMPORTS(
                SchemaType.PROTOBUF,
                "syntax=\"proto3\";import \"google/protobuf/struct.proto\";message M{@}",
                "google.protobuf.Struct a#=#;",
                ""),
        AVRO_FIELDS(
                SchemaType.AVRO,
                "{\"type\":\"record\",\"name\":\"R\",\"fields\":[@]}",
                "{\"name\":\"a#\",\"type\":\"int\"}",
                ","),
        AVRO_UNIONS(
                SchemaType.AVRO,
                "{\"type\":\"record\",\"name\":\"R\",\"fields\":[@]}",
                "{\"name\":\"a#\",\"type\":[\"null\",\"int\",\"long\",\"string\"],\"default\":null}",
                ","),
        JSON_PROPERTIES(SchemaType.JSON, "{\"properties\":{@}}", "\"a#\":{\"type\":\"string\",\"maxLength\":9}", ","),
        JSON_PATTERNS(SchemaType.JSON, "{\"properties\":{@}}", "\"a#\":{\"pattern\":\"^[a-z#]{1,40}$\"}", ","),
        JSON_EMPTY_PROPERTIES(SchemaType.JSON, "{\"properties\":{@}}", "\"a#\":{}", ",");

        private final SchemaType type;
        private final String whole;
        private final String part;
        private final String separator;

        Shape(SchemaType type, String whole, String part, String separator) {
            this.type = type;
            this.whole = whole;
            this.part = part;
            this.separator = separator;
        }

        SchemaSource source(int parts) {
            return new SchemaSource(whole.replace("@", repeat(part, parts, separator)), Map.of(), true);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aParsedSchemaIsNoLargerThanAssumedAfterUse(Shape shape) {
        for (int parts : List.of(1, 100)) {
            var source = shape.source(parts);
            var first = use(shape.type, RecentSchemas.parseNow(shape.type, source), parts);
            var other = shape.source(parts);
            var second = use(shape.type, RecentSchemas.parseNow(shape.type, other), parts);
            long bytes = HeapSize.of(first, source, second, other) - HeapSize.of(first, source);
            HeapSize.assertAtMost(ParsedSize.of(shape.type, source) + second.bytesForRecords(), bytes, second);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AVRO     | {"type":"array","items":"long"} | [@] | 100#
            AVRO     | {"type":"array","items":{"type":"map","values":["null","string"]}} | [@] | {"a":"€#"}
            PROTOBUF | syntax="proto3"; message M { repeated M m = 1; string s = 2; } | {"m":[@]} | {"s":"#"}
            JSON     | {} | [@] | {"id":#,"city":"Oslo"}
            """)
    void aDecodedRecordIsCountedAtAboutItsSize(SchemaType type, String text, String whole, String part) {
        var schema = assertInstanceOf(
                        Parsed.class, RecentSchemas.parseNow(type, new SchemaSource(text, Map.of(), true)))
                .schema();
        var value = JsonValues.parse(whole.replace("@", repeat(part, 5_000, ",")));
        var encoded = ((EncodedRecord.Encoded) schema.encode(value)).data();
        var payload = new byte[encoded.remaining()];
        encoded.get(payload);
        var decoded = TreeBudget.within(
                        used -> used <= 1 << 30, budget -> Optional.of(schema.decode(null, payload, budget)))
                .orElseThrow();
        long bytes = HeapSize.of(decoded);
        assertEquals(schema.decode(payload).toString(), decoded.toString());

        assertTrue(TreeBudget.within(
                        used -> used <= bytes * 9 / 10, budget -> Optional.of(schema.decode(null, payload, budget)))
                .isEmpty());
        // the validator of JSON has a tree of its own, which is not compact
        long maxBytes = HeapSize.of(schema.decode(payload)) * 5 / 2;
        assertTrue(
                TreeBudget.within(used -> used <= maxBytes, budget -> Optional.of(schema.decode(null, payload, budget)))
                        .isPresent());
    }

    @ParameterizedTest
    @EnumSource(names = {"PROTOBUF_EVENTS", "AVRO_UNIONS", "JSON_PATTERNS"})
    void theCacheStaysWithinItsLimitAndKeepsTheLastSchema(Shape shape) {
        var cache = new RecentSchemas();
        cache.setMaxBytes(400_000);
        for (int i = 0; i < 64; i++) use(shape.type, cache.parse(shape.type, shape.source(1 + i % 32)), 1 + i % 32);
        for (int i = 0; i < 16; i++) assertNotNull(cache.find(shape.type, shape.source(32)));

        var shared = use(shape.type, RecentSchemas.parseNow(shape.type, shape.source(1)), 1);
        HeapSize.assertAtMost(400_000, HeapSize.of(cache, shared) - HeapSize.of(shared), cache);
    }

    @ParameterizedTest
    @ValueSource(strings = {"order", "заказ"})
    void storedSchemasAreNoLargerThanAssumed(String word) {
        var state = new RegistryState();
        for (int id = 1; id <= 300; id++) {
            var text = "{\"type\":\"string\",\"doc\":\"" + id + word.repeat(200) + "\"}";
            var content = new SchemaContent("AVRO", text, List.of(), null, null);
            var subject = "topic-" + id + "-value";
            state.apply(new SchemaChange(subject, 1, new SchemaVersion(subject, 1, id, content, false)));
        }
        HeapSize.assertAtMost(state.sizeBytes(), HeapSize.of(state), state);
    }

    private static ParsedSchema use(SchemaType type, ParseResult result, int parts) {
        var schema = assertInstanceOf(Parsed.class, result).schema();
        var _ = schema.normalizedText();
        if (type == SchemaType.JSON) {
            var record = "{" + repeat("\"a#\":\"text\"", parts, ",") + "}";
            assertInstanceOf(DecodedRecord.Decoded.class, schema.decode(record.getBytes(UTF_8)));
        }
        return schema;
    }

    private static String repeat(String part, int count, String separator) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> part.replace("#", Integer.toString(number)))
                .collect(Collectors.joining(separator));
    }
}
