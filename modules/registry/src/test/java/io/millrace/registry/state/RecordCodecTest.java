package io.millrace.registry.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.json.JsonValues;
import io.millrace.registry.schema.SchemaReference;
import io.millrace.registry.state.RegistryRecord.ConfigChange;
import io.millrace.registry.state.RegistryRecord.ContextChange;
import io.millrace.registry.state.RegistryRecord.DeletedVersionsClearance;
import io.millrace.registry.state.RegistryRecord.Ignored;
import io.millrace.registry.state.RegistryRecord.ModeChange;
import io.millrace.registry.state.RegistryRecord.SchemaChange;
import io.millrace.registry.state.RegistryRecord.SubjectDeletion;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The texts are those that Confluent's registry writes.
class RecordCodecTest {

    private static final SchemaContent CONTENT = new SchemaContent("AVRO", "\"string\"", List.of(), null, null);

    static Stream<Arguments> records() {
        var config = RegistryConfig.of(JsonValues.parseObject("{\"compatibilityLevel\":\"FULL\"}"));
        var referring = new SchemaContent(
                "PROTOBUF",
                "message A {}",
                List.of(new SchemaReference("b.proto", "b", 3)),
                JsonValues.parseObject("{\"properties\":{\"owner\":\"me\"}}"),
                null);
        return Stream.of(
                Arguments.of(
                        new SchemaChange("t-value", 2, new SchemaVersion("t-value", 2, 7, CONTENT, false)),
                        "{\"keytype\":\"SCHEMA\",\"subject\":\"t-value\",\"version\":2,\"magic\":1}",
                        "{\"subject\":\"t-value\",\"version\":2,\"id\":7,\"schemaType\":\"AVRO\","
                                + "\"schema\":\"\\\"string\\\"\",\"deleted\":false}"),
                Arguments.of(
                        new SchemaChange("a", 1, new SchemaVersion("a", 1, 1, referring, true)),
                        "{\"keytype\":\"SCHEMA\",\"subject\":\"a\",\"version\":1,\"magic\":1}",
                        "{\"subject\":\"a\",\"version\":1,\"id\":1,\"schemaType\":\"PROTOBUF\",\"references\":"
                                + "[{\"name\":\"b.proto\",\"subject\":\"b\",\"version\":3}],"
                                + "\"metadata\":{\"properties\":{\"owner\":\"me\"}},"
                                + "\"schema\":\"message A {}\",\"deleted\":true}"),
                Arguments.of(
                        new SchemaChange("a", 1, null),
                        "{\"keytype\":\"SCHEMA\",\"subject\":\"a\",\"version\":1,\"magic\":1}",
                        null),
                Arguments.of(
                        new ConfigChange("", config),
                        "{\"keytype\":\"CONFIG\",\"magic\":0}",
                        "{\"compatibilityLevel\":\"FULL\"}"),
                Arguments.of(
                        new ConfigChange("a", config),
                        "{\"keytype\":\"CONFIG\",\"subject\":\"a\",\"magic\":0}",
                        "{\"subject\":\"a\",\"compatibilityLevel\":\"FULL\"}"),
                Arguments.of(
                        new ModeChange("a", RegistryMode.READONLY),
                        "{\"keytype\":\"MODE\",\"subject\":\"a\",\"magic\":0}",
                        "{\"subject\":\"a\",\"mode\":\"READONLY\"}"),
                Arguments.of(
                        new SubjectDeletion("a", 3),
                        "{\"keytype\":\"DELETE_SUBJECT\",\"subject\":\"a\",\"magic\":0}",
                        "{\"subject\":\"a\",\"version\":3}"),
                Arguments.of(
                        new DeletedVersionsClearance("a"),
                        "{\"keytype\":\"CLEAR_SUBJECT\",\"subject\":\"a\",\"magic\":0}",
                        "{\"subject\":\"a\"}"),
                Arguments.of(
                        new ContextChange(".c", true),
                        "{\"keytype\":\"CONTEXT\",\"tenant\":\"default\",\"context\":\".c\",\"magic\":0}",
                        "{\"tenant\":\"default\",\"context\":\".c\"}"));
    }

    @ParameterizedTest
    @MethodSource("records")
    void recordsHaveTheFormatOfConfluentsRegistry(RegistryRecord change, String key, @Nullable String value) {
        var encoded = new TopicRecord(key, value);
        assertEquals(encoded, RecordCodec.encode(change));
        assertEquals(change, RecordCodec.decode(encoded));
    }

    @Test
    void recordsOfOldVersionsAreRead() {
        assertEquals(
                new SchemaChange("t", 1, new SchemaVersion("t", 1, 1, CONTENT, false)),
                RecordCodec.decode(new TopicRecord(
                        "{\"keytype\":\"SCHEMA\",\"subject\":\"t\",\"version\":1,\"magic\":0}",
                        "{\"subject\":\"t\",\"version\":1,\"id\":1,\"schema\":\"\\\"string\\\"\"}")));
        assertInstanceOf(
                ConfigChange.class,
                RecordCodec.decode(new TopicRecord(
                        "{\"keytype\":\"CONFIG\",\"subject\":null,\"magic\":0}",
                        "{\"compatibilityLevel\":\"BACKWARD\"}")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "key",
                "[]",
                "{\"keytype\":\"ASSOC\"}",
                "{\"keytype\":\"SCHEMA\",\"subject\":\"a\"}",
                "{\"keytype\":\"SCHEMA\",\"subject\":\"a\",\"version\":1}",
                "{\"keytype\":\"MODE\",\"subject\":\"a\"}",
            })
    void aDamagedRecordIsReportedAndSkipped(String key) {
        var ignored = assertInstanceOf(Ignored.class, RecordCodec.decode(new TopicRecord(key, "{\"mode\":\"OFF\"}")));
        assertTrue(ignored.problem().length() > 10, ignored.problem());
    }

    @Test
    void aRecordThatOnlyMarksAnOffsetIsNoProblem() {
        assertEquals(new Ignored(""), RecordCodec.decode(new TopicRecord("{\"keytype\":\"NOOP\",\"magic\":0}", null)));
    }

    @Test
    void aVersionKeepsTheGuidThatAnotherRegistryHasStored() {
        var guid = new UUID(0, 1);
        var schema = new SchemaVersion("a", 1, 7, CONTENT.withGuid(guid), true);
        var stored = RecordCodec.encode(new SchemaChange("a", 1, schema));

        assertTrue(String.valueOf(stored.value()).contains("\"md5\":\"AAAAAAAAAAAAAAAAAAAAAQ==\""));
        assertEquals(new SchemaChange("a", 1, schema), RecordCodec.decode(stored));
        for (var known : List.of(guid.toString(), CONTENT.guid()))
            assertEquals(List.of(7), SchemaIds.NONE.with(schema).idsOfGuid(known));
    }
}
