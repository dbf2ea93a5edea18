package io.millrace.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.json.JsonValues;
import io.millrace.registry.protobuf.ProtobufSchema;
import io.millrace.registry.schema.DecodedRecord.Mismatch;
import io.millrace.registry.schema.ParseResult;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.SchemaSource;
import io.millrace.registry.schema.SchemaType;
import io.millrace.registry.state.RecentSchemas;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Small schemas in which each type uses the next type twice, so that they stand for trees of a trillion values.
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SharedTypesTest {

    private static final int LEVELS = 40;

    @ParameterizedTest
    @EnumSource(SchemaType.class)
    void aChangeOfTheInnermostTypeIsFound(SchemaType type) {
        var old = parse(type, text(type, "string"));

        assertFalse(parse(type, text(type, numberIn(type))).obstaclesToRead(old).isEmpty());
        assertEquals(List.of(), parse(type, text(type, "string")).obstaclesToRead(old));
    }

    @ParameterizedTest
    @EnumSource(SchemaType.class)
    void theTextsOfTheSchemaStaySmall(SchemaType type) {
        var text = text(type, "string");
        var schema = parse(type, text);

        assertTrue(schema.isEquivalentTo(parse(type, text)));
        for (var form : List.of(schema.normalizedText(), schema.formattedText("resolved")))
            assertTrue(form.length() < 2 * text.length(), form);
    }

    @ParameterizedTest
    @EnumSource(SchemaType.class)
    void aSmallRecordIsRefused(SchemaType type) {
        var schema = parse(type, text(type, type == SchemaType.PROTOBUF ? "string" : "null"));
        var payload = type == SchemaType.AVRO ? "" : "1";

        assertInstanceOf(Mismatch.class, schema.decode(payload.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void defaultsThatRepeatEachOtherAreRefusedInANewSchema() {
        var source = new SchemaSource(avro("string", LEVELS, true), Map.of(), true);

        var invalid = assertInstanceOf(ParseResult.Invalid.class, RecentSchemas.parseNow(SchemaType.AVRO, source));
        assertTrue(invalid.reason().contains("default values"), invalid.reason());
    }

    @Test
    void aValueIsNotEncodedIfItsDefaultsAreHuge() {
        var stored = new SchemaSource(avro("string", LEVELS, true), Map.of(), false);
        var schema = ((ParseResult.Parsed) RecentSchemas.parseNow(SchemaType.AVRO, stored)).schema();
        var list = parse(SchemaType.AVRO, "{\"type\":\"array\",\"items\":%s}".formatted(avro("string", 12, true)));

        assertInstanceOf(Mismatch.class, schema.encode(JsonValues.parse("{}")));
        assertFalse(list.encode(JsonValues.parse("[{},{}]")) instanceof Mismatch);
        assertInstanceOf(Mismatch.class, list.encode(JsonValues.parse("[" + "{},".repeat(100_000) + "{}]")));
    }

    @Test
    void protobufMessagesAreNotComparedEachWithEach() {
        var obstacles = parse(SchemaType.PROTOBUF, ring(1, 2)).obstaclesToRead(parse(SchemaType.PROTOBUF, ring(3, 7)));

        assertTrue(!obstacles.isEmpty() && obstacles.size() < 1_000, "obstacles: " + obstacles.size());
    }

    @Test
    void aProtobufFileWithAHundredThousandTypesIsRefused() {
        var text = new StringBuilder();
        for (int i = 0; i < 100_000; i++) text.append("message M").append(i).append(" {}");
        var reason = ProtobufSchema.sizeProblem(text.toString());
        assertTrue(reason.contains("more than 10000 types"), reason);
    }

    private static String ring(int first, int second) {
        int count = 400;
        var text = new StringBuilder("syntax = \"proto3\";");
        for (int i = 0; i < count; i++)
            text.append("message M%d { M%d a = 1; M%d b = 2; }".formatted(i, (i + first) % count, i * second % count));
        return text.toString();
    }

    private static String numberIn(SchemaType type) {
        return type == SchemaType.JSON ? "number" : "double";
    }

    private static String text(SchemaType type, String innermost) {
        return switch (type) {
            case AVRO -> avro(innermost, LEVELS, false);
            case JSON -> json(innermost);
            case PROTOBUF -> protobuf(innermost);
        };
    }

    private static String avro(String innermost, int levels, boolean hasDefaults) {
        var text = """
            {"type":"record","name":"R0","fields":[{"name":"a","type":"%s"%s}]}""".formatted(innermost, hasDefaults ? ",\"default\":\"\"" : "");
        for (int i = 1; i < levels; i++) text = """
                {"type":"record","name":"R%d","fields":[{"name":"a","type":%s%s},{"name":"b","type":"R%d"%3$s}]}""".formatted(i, text, hasDefaults ? ",\"default\":{}" : "", i - 1);
        return text;
    }

    private static String json(String innermost) {
        var text = new StringBuilder("{\"$ref\":\"#/definitions/r0\",\"definitions\":{");
        for (int i = 0; i < LEVELS; i++) {
            var next = "{\"$ref\":\"#/definitions/r%d\"}".formatted(i + 1);
            text.append("\"r%d\":{\"%s\":[%s,%3$s]},".formatted(i, i % 2 == 0 ? "allOf" : "anyOf", next));
        }
        return text + "\"r%d\":{\"type\":\"%s\"}}}".formatted(LEVELS, innermost);
    }

    private static String protobuf(String innermost) {
        var text = new StringBuilder("syntax = \"proto3\";");
        for (int i = 0; i < LEVELS; i++) text.append("message R%d { R%d a = 1; R%2$d b = 2; }".formatted(i, i + 1));
        return text + "message R%d { %s a = 1; }".formatted(LEVELS, innermost);
    }

    private static ParsedSchema parse(SchemaType type, String text) {
        var result = RecentSchemas.parseNow(type, new SchemaSource(text, Map.of(), true));
        return assertInstanceOf(ParseResult.Parsed.class, result, result::toString)
                .schema();
    }
}
