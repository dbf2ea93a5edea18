package io.millrace.registry.avro;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.json.JsonValues;
import io.millrace.model.Seeds;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.DecodedRecord.Decoded;
import io.millrace.registry.schema.DecodedRecord.Mismatch;
import io.millrace.registry.schema.EncodedRecord.Encoded;
import io.millrace.registry.schema.ParseResult.Invalid;
import io.millrace.registry.schema.ParseResult.Parsed;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.SchemaSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AvroSchemaTest {

    private static final String ORDER = """
        {"type": "record", "name": "Order", "namespace": "shop", "fields": [
          {"name": "id", "type": "long"},
          {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["OPEN", "PAID"]}},
          {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
          {"name": "note", "type": ["null", "string"], "default": null},
          {"name": "lines", "type": {"type": "array", "items": {"type": "record", "name": "Line", "fields": [
            {"name": "weight", "type": "double"}, {"name": "tags", "type": {"type": "map", "values": "int"}}]}}},
          {"name": "parent", "type": ["null", "Order"], "default": null}
        ]}\
        """;

    @Test
    void aRecordIsDecodedToReadableJson() {
        assertEquals(
                "{\"id\":7,\"state\":\"PAID\",\"price\":19.90,\"note\":\"ü\","
                        + "\"lines\":[{\"weight\":1.5,\"tags\":{\"a\":-1}}],\"parent\":null}",
                json(parse(ORDER).decode(bytes("0e 02 04 07c6 02 04 c3bc 02 000000000000f83f 02 02 61 01 00 00 00"))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"id\":7,\"state\":\"PAID\",\"price\":19.90,\"note\":\"ü\","
                        + "\"lines\":[{\"weight\":1.5,\"tags\":{\"a\":-1}}],\"parent\":null}",
                "{\"id\":-1,\"state\":\"OPEN\",\"price\":-0.01,\"note\":null,\"lines\":[],\"parent\":"
                        + "{\"id\":9007199254740993,\"state\":\"OPEN\",\"price\":0.00,\"note\":\"\",\"lines\":[],"
                        + "\"parent\":null}}",
            })
    void whatIsEncodedIsDecodedToTheSameJson(String json) {
        assertEquals(json, json(parse(ORDER).decode(encode(ORDER, json))));
    }

    @Test
    void aMissingFieldGetsItsDefaultValue() {
        String json = "{\"id\":7,\"state\":\"PAID\",\"price\":1,\"lines\":[]}";
        assertEquals(
                "{\"id\":7,\"state\":\"PAID\",\"price\":1.00,\"note\":null,\"lines\":[],\"parent\":null}",
                json(parse(ORDER).decode(encode(ORDER, json))));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {
                "`[\"int\",\"long\",\"string\"]`, 7, 00 0e",
                "`[\"int\",\"long\",\"string\"]`, 3000000000, 02 80f882ad16",
                "`[\"int\",\"long\",\"string\"]`, `{\"long\":7}`, 02 0e",
                "`{\"type\":\"fixed\",\"name\":\"F\",\"size\":3,\"logicalType\":\"decimal\",\"precision\":4}`, -2,"
                        + " fffffe",
                "`\"bytes\"`, `\"ab\"`, 6162",
                "`[\"null\",\"bytes\"]`, `\"ab\"`, 02 04 6162",
                "`\"double\"`, `\"NaN\"`, 000000000000f87f",
            })
    void aValueIsEncodedByItsType(String schema, String json, String hex) {
        assertEquals(HexFormat.of().formatHex(bytes(hex)), HexFormat.of().formatHex(encode(schema, json)));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {
                "`{\"id\":\"7\"}`, Order.id, `\"7\" is not of the type long`",
                "`{\"id\":7.5}`, Order.id, 7.5 is not of the type long",
                "`{\"id\":7}`, Order.state, `is missing, and has no default value`",
                "`{\"idd\":7}`, Order.idd, the schema has no such field",
                "`{\"id\":7,\"state\":\"LOST\"}`, Order.state, `\"LOST\" is not one of OPEN, PAID`",
                "`{\"id\":7,\"state\":\"PAID\",\"price\":0.001}`, Order.price,"
                        + " `0.001 is not a decimal with up to 9 digits, 2 of them after the point`",
                "`{\"id\":7,\"state\":\"PAID\",\"price\":1,\"lines\":[],\"parent\":{\"id\":true}}`, Order.parent.id,"
                        + " true is not of the type long",
                "7, Order, 7 is not of the type shop.Order",
            })
    void jsonThatDoesNotMatchIsNamed(String json, String field, String reason) {
        assertEquals(new Mismatch(field, reason), parse(ORDER).encode(JsonValues.parse(json)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    ["null","string"] | 02 02 61 | "a" | "a"
    ["int","long"] | 00 0a | 5 | 5
    ["int","long"] | 02 0a | 5 | {"long":5}
    ["float","double"] | 02 000000000000f83f | 1.5 | {"double":1.5}
    ["string","bytes"] | 02 02 61 | "a" | {"bytes":"a"}
    ["string",{"type":"enum","name":"E","symbols":["A"]}] | 02 00 | "A" | {"E":"A"}
    [{"type":"record","name":"A","fields":[]},{"type":"record","name":"x.B","fields":[]}] | 02 | {} | {"x.B":{}}
    ["int","long",{"type":"map","values":"int"}] | 02 0a | 5 | {"@type:long":5}
    ["null",{"type":"array","items":["int","long"]}] | 02 04 00 0a 02 0a 00 | [5,5] | [5,{"long":5}]
    """)
    void theLosslessFormKeepsTheBranchOfAUnion(String schema, String hex, String plain, String lossless) {
        assertEquals(plain, json(parse(schema).decode(bytes(hex))));
        assertEquals(lossless, json(parse(schema).asLosslessReader().decode(bytes(hex))));
        assertArrayEquals(bytes(hex), encode(schema, lossless));
    }

    private static byte[] encode(String schema, String json) {
        var data = assertInstanceOf(Encoded.class, parse(schema).encode(JsonValues.parse(json)))
                .data();
        var bytes = new byte[data.remaining()];
        data.get(bytes);
        return bytes;
    }

    @ParameterizedTest
    @CsvSource({
        "0e 04, Order.state, number 2 of 2 symbols",
        "0e 02 04 07c6 06, Order.note, number 3 of 2 types",
        "0e 02 04 07c6 02 04 ffff, Order.note, the text is not valid UTF-8",
        "0e 02 64 07c6, Order.price, 'needs 50 bytes, and only 2 are left'",
        "'', Order.id, 'needs 1 bytes, and only 0 are left'",
        "0e 02 04 07c6 00 00 00 00 00, Order, 2 more bytes than the schema describes",
    })
    void whatDoesNotMatchIsNamed(String hex, String field, String reason) {
        assertEquals(new Mismatch(field, reason), parse(ORDER).decode(bytes(hex)));
    }

    @Test
    void aFewBytesCannotFillTheMemory() {
        var nulls = parse("{\"type\":\"array\",\"items\":\"null\"}");
        assertInstanceOf(Mismatch.class, nulls.decode(bytes("feffffffffffffffff01")));
        var order =
                parse("{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"r\",\"type\":[\"null\",\"R\"]}]}");
        var endless = new byte[100_000];
        Arrays.fill(endless, (byte) 2);
        assertInstanceOf(Mismatch.class, order.decode(endless));
    }

    @Test
    void damagedRecordsOfTheAvroLibraryAreMismatchesAndNotExceptions() throws IOException {
        long seed = Seeds.any();
        var random = new Random(seed);
        var schema = new Schema.Parser().parse(ORDER);
        var parsed = parse(ORDER);
        for (int round = 0; round < 300; round++) {
            var valid = encode(schema, randomOrder(schema, random, 0));
            assertInstanceOf(Decoded.class, parsed.decode(valid), "seed " + seed);
            var cut = Arrays.copyOf(valid, random.nextInt(valid.length));
            assertInstanceOf(Mismatch.class, parsed.decode(cut), "seed " + seed);
            valid[random.nextInt(valid.length)] = (byte) random.nextInt();
            parsed.decode(valid);
        }
    }

    private static GenericData.Record randomOrder(Schema schema, Random random, int depth) {
        var order = new GenericData.Record(schema);
        order.put("id", random.nextLong());
        order.put("state", new GenericData.EnumSymbol(schema.getField("state").schema(), "OPEN"));
        order.put("price", ByteBuffer.wrap(new byte[] {(byte) random.nextInt()}));
        order.put("note", random.nextBoolean() ? null : "note " + random.nextInt());
        var lineSchema = schema.getField("lines").schema();
        var lines = new GenericData.Array<GenericData.Record>(2, lineSchema);
        for (int i = random.nextInt(3); i > 0; i--) {
            var line = new GenericData.Record(lineSchema.getElementType());
            line.put("weight", random.nextDouble());
            line.put("tags", Map.of("t" + random.nextInt(), random.nextInt()));
            lines.add(line);
        }
        order.put("lines", lines);
        order.put("parent", depth > 3 || random.nextBoolean() ? null : randomOrder(schema, random, depth + 1));
        return order;
    }

    private static byte[] encode(Schema schema, GenericData.Record value) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var encoder = EncoderFactory.get().binaryEncoder(bytes, null);
        new GenericDatumWriter<GenericData.Record>(schema).write(value, encoder);
        encoder.flush();
        return bytes.toByteArray();
    }

    @Test
    void bytesWithoutARecordAreNotPrefixedWithTheirLength() {
        assertEquals("\"ab\"", json(parse("\"bytes\"").decode(bytes("6162"))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "nothing",
                "{\"type\":\"record\"}",
                "{\"type\":\"record\",\"name\":\"A\",\"fields\":[{\"name\":\"b\",\"type\":\"Missing\"}]}",
                "{\"type\":\"record\",\"name\":\"A\",\"fields\":[{\"name\":\"b-c\",\"type\":\"int\"}]}",
                "{\"type\":\"record\",\"name\":\"A\",\"fields\":[{\"name\":\"b\",\"type\":\"int\",\"default\":\"x\"}]}",
            })
    void anInvalidSchemaIsRefusedWithAReason(String text) {
        var invalid = assertInstanceOf(Invalid.class, AvroSchema.parse(new SchemaSource(text, Map.of(), true)));
        assertTrue(invalid.reason().length() > 30, invalid.reason());
    }

    @Test
    void aSchemaThatIsNestedTooDeeplyIsRefused() {
        String array = "{\"type\":\"array\",\"items\":";
        String text = array.repeat(100_000) + "\"int\"" + "}".repeat(100_000);
        assertInstanceOf(Invalid.class, AvroSchema.parse(new SchemaSource(text, Map.of(), true)));
        String deep = array.repeat(JsonValues.MAX_DEPTH - 1) + "\"int\"" + "}".repeat(JsonValues.MAX_DEPTH - 1);
        assertEquals(List.of(), parse(deep).obstaclesToRead(parse(deep)));
    }

    @Test
    void unionsWithManyThousandsOfTypesAreNotCompared() {
        var union = new StringBuilder("[\"null\"");
        for (int i = 0; i < 5_000; i++)
            union.append(",{\"type\":\"fixed\",\"name\":\"F").append(i).append("\",\"size\":1}");
        var schema = parse(union + "]");
        assertEquals(List.of("the unions have too many types to be compared"), schema.obstaclesToRead(schema));
    }

    @Test
    void theNormalizedTextIsTheSameForEachOrderOfMembers() {
        assertEquals(
                parse("{\"name\":\"F\",\"type\":\"fixed\",\"size\":4,\"x\":1,\"a\":2}")
                        .normalizedText(),
                parse("{\"type\":\"fixed\",\"a\":2,\"x\":1,\"size\":4,\"name\":\"F\"}")
                        .normalizedText());
    }

    private static ParsedSchema parse(String text) {
        return assertInstanceOf(Parsed.class, AvroSchema.parse(new SchemaSource(text, Map.of(), true)))
                .schema();
    }

    private static String json(DecodedRecord decoded) {
        return JsonValues.print(assertInstanceOf(Decoded.class, decoded).value());
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    {"type":"bytes","logicalType":"decimal","precision":6,"scale":2} | "9.90" | without quotes
    {"type":"fixed","name":"F","size":4,"logicalType":"decimal","precision":6} | "1234" | without quotes
    {"type":"bytes","logicalType":"big-decimal"} | "9.90" | big-decimal
    ["null",{"type":"bytes","logicalType":"decimal","precision":20,"scale":2}] | "9.90" | without quotes
    ["null",{"type":"bytes","logicalType":"decimal","precision":6,"scale":2}] | "9 EUR" | without quotes
    ["null",{"type":"bytes","logicalType":"decimal","precision":6,"scale":2}] | {"bytes":"9.90"} | without quotes
    "float" | 1e60 | float
    """)
    void whatWouldChangeItsMeaningIsRefused(String schema, String json, String reason) {
        var mismatch = assertInstanceOf(Mismatch.class, parse(schema).encode(JsonValues.parse(json)));
        assertTrue(mismatch.message().contains(reason), mismatch.message());
    }

    @Test
    void aSymbolOfSeveralEnumsMeansTheFirstUnlessItNamesAnother() {
        var union = """
    [{"type":"enum","name":"A","symbols":["X"]},{"type":"enum","name":"B","symbols":["X","Y"]}]""";
        assertEquals("0000", HexFormat.of().formatHex(encode(union, "\"X\"")));
        assertEquals("0200", HexFormat.of().formatHex(encode(union, "{\"B\":\"X\"}")));
        assertEquals("0202", HexFormat.of().formatHex(encode(union, "\"Y\"")));
    }

    @Test
    void aUnionKeepsTheDigitsOfANumber() {
        var union = "[\"float\",\"double\",\"long\"]";
        for (var number : List.of("0.1", "0.123456789012", "9007199254740993"))
            assertEquals(number, json(parse(union).decode(encode(union, number))));
    }

    @Test
    void aDecimalThatIsTheWholeRecordIsEncodedAsItIsDecoded() {
        var schema = "{\"type\":\"bytes\",\"logicalType\":\"decimal\",\"precision\":6,\"scale\":2}";
        assertEquals(
                "03de",
                HexFormat.of().formatHex(encode(schema, json(parse(schema).decode(bytes("03de"))))));
    }

    @Test
    void recordsOfAUnionAreToldApartByTheirValuesOrByName() {
        var union = """
    [{"type":"record","name":"A","fields":[{"name":"a","type":"int"}]},
     {"type":"record","name":"B","fields":[{"name":"a","type":["int","string"]}]}]""";
        assertEquals("0002", HexFormat.of().formatHex(encode(union, "{\"a\":1}")));
        assertEquals("{\"a\":1}", json(parse(union).decode(encode(union, "{\"B\":{\"a\":1}}"))));
        assertEquals("020002", HexFormat.of().formatHex(encode(union, "{\"B\":{\"a\":1}}")));
        assertEquals("020200", HexFormat.of().formatHex(encode(union, "{\"a\":\"\"}")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    ["null",{"type":"bytes","logicalType":"decimal","precision":6,"scale":2}] | {"bytes":"\\u0003Þ"} | 020403de
    ["null",{"type":"bytes","logicalType":"decimal","precision":6,"scale":2}] | {"bytes":"2"} | 020232
    ["null",{"type":"bytes","logicalType":"decimal","precision":7,"scale":2}] | {"bytes":"123"} | 0206313233
    [{"type":"bytes","logicalType":"decimal","precision":6,"scale":2},"string"] | "A" | 020241
    {"type":"fixed","name":"F","size":2,"logicalType":"decimal","precision":4} | "ÿþ" | fffe
    {"type":"string","logicalType":"uuid"} | "no" | 046e6f
    {"type":"int","logicalType":"time-millis"} | -1 | 01
    """)
    void avrosOwnJsonIsRead(String schema, String json, String hex) {
        assertEquals(hex, HexFormat.of().formatHex(encode(schema, json)));
    }
}
