package io.millrace.registry.protobuf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.json.JsonValues;
import io.millrace.model.CpuTime;
import io.millrace.model.Seeds;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.DecodedRecord.Decoded;
import io.millrace.registry.schema.DecodedRecord.Mismatch;
import io.millrace.registry.schema.EncodedRecord.Encoded;
import io.millrace.registry.schema.ParseResult.Invalid;
import io.millrace.registry.schema.ParseResult.Parsed;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.SchemaSource;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProtobufSchemaTest {

    private static final String ORDER = """
            syntax = "proto3"; // the only comment
            package shop.v1;
            import "google/protobuf/timestamp.proto";
            option java_package = "shop";
            /* An order: { */
            message Order {
              int64 id = 1 [(confluent.field_meta) = {tags: ["PII"]}];
              repeated int32 counts = 2;
              map<string, Line> lines = 3;
              optional string note = 4 [json_name = "remark"];
              oneof payment { string card = 5; Cash cash = 6; }
              google.protobuf.Timestamp at = 7;
              State state = 8;
              bytes raw = 9;
              message Cash { sint32 amount = 1; }
              enum State { OPEN = 0; PAID = 1; }
              reserved 20, 30 to 32; reserved "old";
            }
            message Line { double price = 1; }
            service Shop { rpc Get (Line) returns (stream Order); }
            """;

    @Test
    void aRecordIsDecodedToReadableJson() {
        String start = "00 0807 1203010203 1a0e 0a0161 1209 09 000000000000f83f 2a0134 3a02 0801 4001 4a02ffff";
        assertEquals(
                "{\"id\":7,\"counts\":[1,2,3],\"lines\":{\"a\":{\"price\":1.5}},\"at\":\"1970-01-01T00:00:01Z\","
                        + "\"state\":\"PAID\",\"raw\":\"//8=\",\"card\":\"4\"}",
                json(parse(ORDER), start));
        assertEquals("{\"id\":0,\"counts\":[],\"lines\":{},\"state\":\"OPEN\",\"raw\":\"\"}", json(parse(ORDER), "00"));
    }

    @Test
    void theRecordNamesItsMessageByItsPosition() {
        assertEquals("{\"amount\":-1}", json(parse(ORDER), "04 00 00 0801"));
        assertEquals("{\"price\":0}", json(parse(ORDER), "02 02"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"id\":7,\"counts\":[1,2,3],\"lines\":{\"a\":{\"price\":1.5}},\"at\":\"1970-01-01T00:00:01Z\","
                        + "\"state\":\"PAID\",\"raw\":\"//8=\",\"card\":\"4\"}",
                "{\"id\":-1,\"counts\":[],\"lines\":{},\"note\":\"\",\"state\":\"OPEN\",\"raw\":\"\",\"cash\":{\"amount\":-5}}",
                "{\"id\":9223372036854775807,\"counts\":[-1],\"lines\":{\"\":{\"price\":0}},"
                        + "\"at\":\"2026-12-24T18:00:00.000000001Z\",\"state\":7,\"raw\":\"\"}",
            })
    void jsonIsEncodedAsItIsDecoded(String json) {
        assertEquals(json, json(parse(ORDER), encode(ORDER, json)));
    }

    @Test
    void whatHasItsDefaultValueIsLeftOut() {
        assertEquals(
                "00", encode(ORDER, "{\"id\": 0, \"counts\": [], \"state\": \"OPEN\", \"raw\": \"\", \"at\": null}"));
        assertEquals(
                "0012030102033a00", encode(ORDER, "{\"counts\": [1, \"2\", 3.0], \"at\": \"1970-01-01T00:00:00Z\"}"));
    }

    /// Every type, also those of Google that have a JSON form of their own.
    @Test
    void eachTypeIsEncoded() {
        String schema = """
                syntax = "proto2";
                import "google/protobuf/duration.proto";
                import "google/protobuf/struct.proto";
                import "google/protobuf/wrappers.proto";
                message All {
                  required double a_double = 1; optional float a_float = 2; optional int32 i32 = 3;
                  optional uint32 u32 = 4; optional uint64 u64 = 5; optional sint32 s32 = 6; optional sint64 s64 = 7;
                  optional fixed32 f32 = 8; optional fixed64 f64 = 9; optional sfixed32 sf32 = 10;
                  optional sfixed64 sf64 = 11; optional bool flag = 12; map<bool, int64> by_flag = 13;
                  optional group Part = 14 { optional string name = 1; }
                  optional google.protobuf.Duration took = 15; optional google.protobuf.Value any = 16;
                  optional google.protobuf.Int64Value maybe = 17; repeated string names = 18;
                }
                """;
        String json = "{\"a_double\":-0.5,\"a_float\":\"NaN\",\"i32\":-2147483648,\"u32\":4294967295,"
                + "\"u64\":18446744073709551615,\"s32\":-3,\"s64\":-9223372036854775808,\"f32\":4294967295,"
                + "\"f64\":18446744073709551615,\"sf32\":-1,\"sf64\":-1,\"flag\":false,\"by_flag\":{\"true\":5},"
                + "\"took\":\"-1.5s\",\"any\":{\"list\":[null,1.5,\"x\",true]},\"maybe\":0,"
                + "\"names\":[\"\",\"b\"],\"Part\":{\"name\":\"a\"}}";
        assertEquals(json, json(parse(schema), encode(schema, json)));
        assertEquals(
                encode(schema, json),
                encode(schema, json.replace("a_double", "aDouble").replace("-3,", "\"-3\",")));
        assertEquals(new Mismatch("All.a_double", "is missing"), parse(schema).encode(JsonValues.parse("{}")));
    }

    @Test
    void aFieldHasOneValue() {
        var schema = "syntax = \"proto2\"; message M { optional int32 a_b = 1; %s }";
        assertEquals(
                new Mismatch("M.a_b", "is there twice, also as 'aB'"),
                parse(schema.formatted("")).encode(JsonValues.parse("{\"a_b\":1,\"aB\":2}")));
        var two = schema.formatted("optional int32 aB = 2;");
        assertEquals("0008011002", encode(two, "{\"a_b\":1,\"aB\":2}"));
        assertEquals("001002", encode(two, "{\"aB\":2}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "7|Order|7 is not an object",
                "{\"identity\":7}|Order.identity|the schema has no such field",
                "{\"id\":\"x\"}|Order.id|\"x\" is not of the type int64",
                "{\"id\":9223372036854775808}|Order.id|9223372036854775808 is not of the type int64",
                "{\"counts\":[1,2.5]}|Order.counts|2.5 is not of the type int32",
                "{\"counts\":1}|Order.counts|1 is not an array",
                "{\"lines\":{\"a\":{\"price\":true}}}|Order.lines.a.price|true is not of the type double",
                "{\"state\":\"LOST\"}|Order.state|\"LOST\" is none of OPEN, PAID",
                "{\"card\":\"a\",\"cash\":{}}|Order.cash|only one field of 'payment' can be set",
                "{\"raw\":\"a*\"}|Order.raw|\"a*\" is not a text in Base64",
                "{\"at\":\"noon\"}|Order.at|\"noon\" is not an object",
            })
    void jsonThatDoesNotMatchIsNamed(String json, String field, String reason) {
        assertEquals(new Mismatch(field, reason), parse(ORDER).encode(JsonValues.parse(json)));
    }

    @ParameterizedTest
    @CsvSource({
        "02 08, '', names message 4 of 2",
        "03, '', does not name its message in the file",
        "00 0a00, Order.id, the encoding 2 does not fit to the type of the field",
        "00 2a02ffff, Order.card, the text is not valid UTF-8",
        "00 1aff01, Order.lines, 'needs 255 bytes, and only 0 are left'",
        "00 0c, Order, the end of a group that did not begin",
        "00 3a0b 08ffffffffffffffff7f, Order.at, 'needs 11 bytes, and only 10 are left'",
    })
    void whatDoesNotMatchIsNamed(String hex, String field, String reason) {
        assertEquals(new Mismatch(field, reason), parse(ORDER).decode(bytes(hex)));
    }

    @Test
    void fieldsOfNewerVersionsAreSkipped() {
        assertEquals(
                "{\"price\":0}", json(parse(ORDER), "02 02 f80101 f901 0000000000000000 fa01 0161 fb01 0801 fc01"));
    }

    @Test
    void anyBytesGiveAResultAndNoException() {
        long seed = Seeds.any();
        var random = new Random(seed);
        var order = parse(ORDER);
        var valid = bytes("00 0807 1203010203 1a0e 0a0161 1209 09 000000000000f83f 2a0134 3a02 0801 4001 4a02ffff");
        for (int round = 0; round < 3_000; round++) {
            var damaged = Arrays.copyOf(valid, 1 + random.nextInt(valid.length));
            for (int i = random.nextInt(4); i > 0; i--)
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            assertTrue(order.decode(damaged) != null, "seed " + seed);
        }
        var groups = new byte[100_000];
        Arrays.fill(groups, (byte) 0x7b);
        groups[0] = 0;
        assertInstanceOf(Mismatch.class, order.decode(groups));
    }

    @Test
    void commentsAndBlanksDoNotMakeAnotherSchema() {
        var order = parse(ORDER);
        assertEquals(
                order.canonicalText(), parse(ORDER.replace("\n", " \n// {\n")).canonicalText());
        assertEquals(order.canonicalText(), parse(order.canonicalText()).canonicalText());
        assertTrue(!order.canonicalText().contains("//"), order.canonicalText());
    }

    /// Clients in Python and JavaScript send and fetch descriptors.
    @Test
    void aDescriptorIsTheSameSchema() {
        var order = parse(ORDER);
        String descriptor = order.formattedText("serialized");
        var again = parse(descriptor);
        assertTrue(again.isEquivalentTo(order), again.canonicalText());
        assertEquals(descriptor, again.formattedText("serialized"));
        assertEquals(order.normalizedText(), again.normalizedText());
        assertTrue(again.canonicalText().contains("map<string, .shop.v1.Line> lines = 3"), again.canonicalText());
        assertTrue(again.canonicalText().contains("\"PII\""), again.canonicalText());
        assertTrue(again.canonicalText().contains("optional string note = 4"), again.canonicalText());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "message A { Missing b = 1; }",
                "message A { int32 b = 1; int32 c = 1; }",
                "message A { int32 b = 0; }",
                "message A {} message A {}",
                "import \"other.proto\"; message A {}",
                "message A { map<float, int32> m = 1; }",
                "CgphLnByb3Rv/w==",
            })
    void anInvalidFileIsRefusedWithAReason(String text) {
        var invalid = assertInstanceOf(Invalid.class, ProtobufSchema.parse(new SchemaSource(text, Map.of(), true)));
        assertTrue(invalid.reason().length() > 35, invalid.reason());
    }

    @Test
    void aFileThatIsNestedTooDeeplyIsRefused() {
        String text = "message A {".repeat(100_000);
        assertInstanceOf(Invalid.class, ProtobufSchema.parse(new SchemaSource(text, Map.of(), true)));
    }

    /// Changes of `message M { int32 a = 1; oneof o { string s = 2; string t = 3; } }`, and whether the new file
    /// can read old data, and old programs new data.
    @ParameterizedTest
    @CsvSource({
        "int64 a = 1; oneof o { string s = 2; string t = 3; }, true, true",
        "int32 renamed = 1; oneof o { bytes s = 2; string t = 3; }, true, true",
        "oneof o { string s = 2; string t = 3; }, true, true",
        "int32 a = 1; oneof o { string s = 2; string t = 3; } int32 b = 4;, true, true",
        "sint32 a = 1; oneof o { string s = 2; string t = 3; }, false, false",
        "string a = 1; oneof o { string s = 2; string t = 3; }, false, false",
        "repeated int32 a = 1; oneof o { string s = 2; string t = 3; }, false, false",
        "int32 a = 1; oneof o { string s = 2; }, false, true",
        "int32 a = 1; string s = 2; string t = 3;, true, false",
        "oneof o { int32 a = 1; string s = 2; string t = 3; }, false, true",
        "M a = 1; oneof o { string s = 2; string t = 3; }, false, false",
    })
    void changesThatCannotBeReadAreFound(String fields, boolean readsOld, boolean isReadByOld) {
        var old = parse("syntax = \"proto3\"; message M { int32 a = 1; oneof o { string s = 2; string t = 3; } }");
        var changed = parse("syntax = \"proto3\"; message M {" + fields + "}");
        assertEquals(
                readsOld,
                changed.obstaclesToRead(old).isEmpty(),
                changed.obstaclesToRead(old).toString());
        assertEquals(
                isReadByOld,
                old.obstaclesToRead(changed).isEmpty(),
                old.obstaclesToRead(changed).toString());
    }

    @Test
    void aChangeInAReferencedMessageIsFound() {
        String text = "import \"b.proto\"; message A { optional B b = 1; }";
        var old = parse(text, Map.of("b.proto", "message B { optional int32 c = 1; optional B next = 2; }"));
        var changed = parse(text, Map.of("b.proto", "message B { optional string c = 1; optional B next = 2; }"));
        assertEquals(
                List.of("the field B.c has the type string, and the data has int32"), changed.obstaclesToRead(old));
        assertEquals(List.of(), old.obstaclesToRead(old));
    }

    /// Stored schemas may be like these, although the compiler would refuse them.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "message M {} service S { rpc Get (Unknown) returns (M); }",
                "extend Unknown { optional bool flag = 100; }",
                "message M { extensions 1 to 9; } extend M { optional Unknown u = 1; }",
                "message M { repeated int32 a = 1 [packed = 1t]; }",
                "enum E { option allow_alias = maybe; A = 0; }",
                "message M { optional int32 a = 1 [default = \"x\\n\\\"y\"]; }",
                "message M { reserved \"a\\\"b\"; }",
                "message M { reserved \"old\n\"; }"
            })
    void everyTextOfAnAcceptedFileCanBeParsedAgain(String text) {
        var schema = stored(text);
        assertTrue(schema.isEquivalentTo(stored(schema.canonicalText())));
        for (var other : List.of(schema.normalizedText(), schema.formattedText("serialized")))
            assertEquals(List.of(), stored(other).obstaclesToRead(schema));
    }

    @Test
    void controlCharactersSurviveADescriptor() {
        var schema = parse("syntax = \"proto2\"; message M { optional string s = 1 [default = \"a\\x01\"]; }");
        assertEquals(
                schema.canonicalText(),
                parse(schema.formattedText("serialized")).canonicalText());
    }

    @Test
    void theUpperHalfOfASigned32BitNumberHasNoMeaning() {
        assertEquals("{\"n\":-2}", json(parse("message M { optional sint32 n = 1; }"), "00 08 83808080 70"));
    }

    @Test
    void theLastFieldOfAOneofCounts() {
        var schema = parse("syntax = \"proto3\"; message M { oneof o { int32 a = 1; int32 b = 2; } }");
        assertEquals("{\"a\":3}", json(schema, "00 0801 1002 0803"));
    }

    @Test
    void aHugeNumberIsRefusedAtOnce() throws Exception {
        CpuTime.assertAtMost(Duration.ofSeconds(10), () -> {
            var encoded =
                    parse("message M { optional int64 n = 1; }").encode(JsonValues.parse("{\"n\":\"1e99999999\"}"));
            assertInstanceOf(DecodedRecord.Mismatch.class, encoded);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "reserved 1;",
                "optional int32 first-name = 2;",
                "enum E {}",
                "message a {}",
                "option (unknown) = 1;"
            })
    void aStoredSchemaThatIsInvalidStillReadsAndWritesRecords(String flaw) {
        String text = "message M { optional int32 a = 1; " + flaw + " }";
        assertInstanceOf(Invalid.class, ProtobufSchema.parse(new SchemaSource(text, Map.of(), true)));
        assertEquals("{\"a\":7}", json(stored(text), "00 0807"));
        assertInstanceOf(Encoded.class, stored(text).encode(JsonValues.parse("{\"a\":7}")));
        assertTrue(stored(stored(text).normalizedText()).isEquivalentTo(stored(text)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r", "\r\n"})
    void eachKindOfLineEndEndsAComment(String end) {
        assertEquals(
                parse(ORDER).canonicalText(), parse(ORDER.replace("\n", end)).canonicalText());
    }

    @Test
    void aPositionMayCountTheEntriesOfMaps() {
        assertEquals("{\"amount\":-1}", json(parse(ORDER), "04 00 02 0801"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "[(.confluent.field_meta).tags = 'A'] | ``",
                "[(confluent.field_meta).tags = 'A', (confluent.field_meta).tags = 'B'] | [(confluent.field_meta).tags = 'B']"
            })
    void aSchemaResemblesWhatOlderReleasesKeptOfItsOptions(String sent, String kept) {
        Function<String, ParsedSchema> schema =
                options -> stored("message M { optional int32 a = 1 " + options + "; }");
        assertFalse(schema.apply(sent).isEquivalentTo(schema.apply(kept)));
        assertTrue(schema.apply(sent).resembles(schema.apply(kept), true));
        assertFalse(schema.apply(sent).resembles(schema.apply("[(confluent.field_meta).tags = 'C']"), true));
    }

    @Test
    void escapesAreKeptAndATextThatLostThemIsFound() {
        var schema = parse("option go_package = '\\303\\251';");
        assertEquals("option go_package = \"\\303\\251\";\n", schema.canonicalText());
        assertTrue(schema.resembles(stored("option go_package = \"Ã©\";\n"), false));
    }

    @Test
    void whatWouldTakeQuadraticTimeIsRefused() {
        var reasons = Map.of(
                "more than 1000 options",
                "option (confluent.file_meta).tags = 'a';".repeat(1_001),
                "is too long",
                "message M { optional int64 a = 1 [default = " + "9".repeat(1_001) + "]; }");
        reasons.forEach((reason, text) -> {
            var result = ProtobufSchema.parse(new SchemaSource(text, Map.of(), true));
            assertTrue(assertInstanceOf(Invalid.class, result).reason().contains(reason), reason);
            assertTrue(stored(text).isEquivalentTo(stored(stored(text).normalizedText())));
        });
    }

    private static ParsedSchema stored(String text) {
        var result = ProtobufSchema.parse(new SchemaSource(text, Map.of(), false));
        return assertInstanceOf(Parsed.class, result, result.toString()).schema();
    }

    private static ParsedSchema parse(String text) {
        return parse(text, Map.of());
    }

    private static ParsedSchema parse(String text, Map<String, String> referenced) {
        var result = ProtobufSchema.parse(new SchemaSource(text, referenced, true));
        return assertInstanceOf(Parsed.class, result, result.toString()).schema();
    }

    private static String encode(String schema, String json) {
        var encoded = parse(schema).encode(JsonValues.parse(json));
        var data = assertInstanceOf(Encoded.class, encoded, encoded.toString()).data();
        var bytes = new byte[data.remaining()];
        data.get(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static String json(ParsedSchema schema, String hex) {
        var decoded = schema.decode(bytes(hex));
        return JsonValues.print(
                assertInstanceOf(Decoded.class, decoded, decoded.toString()).value());
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }

    @Test
    void aJsonNameIsReadAndAnOverflowIsRefused() {
        var schema = "message M { optional float a_b = 1 [json_name = 'größe']; }";
        for (var name : List.of("a_b", "aB", "größe"))
            assertEquals("000d0000803f", encode(schema, "{\"%s\":1}".formatted(name)));
        assertInstanceOf(Mismatch.class, parse(schema).encode(JsonValues.parse("{\"a_b\":1e60}")));
    }
}
