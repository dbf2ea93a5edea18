package io.millrace.registry.jsonschema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.json.JsonValues;
import io.millrace.json.TreeBudget;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.DecodedRecord.Decoded;
import io.millrace.registry.schema.DecodedRecord.Mismatch;
import io.millrace.registry.schema.EncodedRecord.Encoded;
import io.millrace.registry.schema.ParseResult.Invalid;
import io.millrace.registry.schema.ParseResult.Parsed;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.SchemaSource;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSchemaTest {

    private static final String ORDER = """
            {"$id": "urn:example:order", "type": "object", "required": ["id"], "connect.index": 1, "properties": {
              "id": {"type": "integer", "maximum": 9},
              "lines": {"type": "array", "items": {"$ref": "#/definitions/line"}},
              "address": {"$ref": "address.json#/definitions/street"}
            }, "definitions": {"line": {"type": "object", "properties": {"sku": {"type": "string", "pattern": "^[a-z]+$"}}}}}
            """;

    private static final Map<String, String> ADDRESS = Map.of(
            "address.json",
            "{\"definitions\":{\"street\":{\"$ref\":\"#text\"},\"t\":{\"$anchor\":\"text\",\"type\":\"string\"}}}");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"id\":1.0,\"x\":[]}                 | ``",
                "{\"lines\":[]}                        | required property 'id' not found",
                "{\"id\":10}                           | id: must have a maximum value of 9",
                "{\"id\":1,\"lines\":[{\"sku\":\"A\"}]} | lines.0.sku: does not match the regex pattern ^[a-z]+$",
                "{\"id\":1,\"address\":5}              | address: integer found, string expected",
                "{\"id\":1e99999999}                   | the exponent of the number 1E+99999999 is too large",
                "{\"id\":                              | not JSON",
            })
    void whatDoesNotMatchIsNamed(String document, String problem) {
        var decoded = decode(parse(ORDER, ADDRESS), document);
        String found = decoded instanceof Mismatch mismatch ? mismatch.message() : "";
        assertTrue(problem.isEmpty() ? found.isEmpty() : found.startsWith(problem), found);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "5",
                "{",
                "{\"type\":\"strin\"}",
                "{\"properties\":{\"a\":5}}",
                "{\"$ref\":\"urn:example:missing\"}",
                "{\"items\":{\"$ref\":\"#/definitions/missing\"}}",
            })
    void anInvalidSchemaIsRefusedWithAReason(String text) {
        var invalid = assertInstanceOf(Invalid.class, JsonSchema.parse(new SchemaSource(text, Map.of(), true)));
        assertTrue(invalid.reason().length() > 35, invalid.reason());
    }

    @Test
    void aSchemaThatNeverEndsIsNoProblem() {
        for (var text : List.of("{\"$ref\":\"#\"}", "{\"allOf\":[{\"$ref\":\"#\"}]}", "{\"not\":{\"$ref\":\"#\"}}")) {
            var endless = parse(text, Map.of());
            assertInstanceOf(Mismatch.class, decode(endless, "1"), text);
            endless.obstaclesToRead(parse("{\"type\":\"string\"}", Map.of()));
            parse("{\"type\":\"string\"}", Map.of()).obstaclesToRead(endless);
        }
    }

    @Test
    void aRecordCanBeAsDeepAsAnyDocument() {
        var lists = parse("{\"type\":\"array\",\"items\":{\"$ref\":\"#\"}}", Map.of());
        assertInstanceOf(Decoded.class, decode(lists, "[".repeat(100) + "]".repeat(100)));
        String deepest = "[".repeat(JsonValues.MAX_DEPTH) + "]".repeat(JsonValues.MAX_DEPTH);
        assertTrue(decode(lists, deepest) != null);
    }

    @Test
    void anExpressionCannotTakeExponentialTime() {
        var schema = parse("{\"pattern\":\"^(a+)+$\"}", Map.of());
        assertInstanceOf(Mismatch.class, decode(schema, "\"" + "a".repeat(50_000) + "!\""));
        assertInstanceOf(Mismatch.class, decode(parse("{\"pattern\":\"^(?=a)\"}", Map.of()), "\"b\""));
    }

    @Test
    void allExpressionsOfARecordShareOneBudget() {
        var schema = parse("{\"items\":{\"not\":{\"pattern\":\"(?=a)a*b\"}}}", Map.of());
        String item = "\"" + "a".repeat(1_000) + "\"";
        assertTrue(decode(schema, "[" + (item + ",").repeat(500) + item + "]")
                .toString()
                .contains("too complex"));
        assertInstanceOf(Decoded.class, decode(schema, "[" + item + "]"));
    }

    @Test
    void aMalformedExpressionIsRefusedUnlessItIsStoredAlready() {
        String text = "{\"pattern\":\"(a\"}";
        assertInstanceOf(Invalid.class, JsonSchema.parse(new SchemaSource(text, Map.of(), true)));
        var stored = assertInstanceOf(Parsed.class, JsonSchema.parse(new SchemaSource(text, Map.of(), false)));
        assertInstanceOf(Decoded.class, decode(stored.schema(), "\"b\""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "#/definitions/List%3CA%3E",
                "#/definitions/List<A>",
                "#/definitions/%C3%A4%20+~1",
                "#/definitions/5%25",
                "#/definitions/5%",
                "order.json#/definitions/5%25",
                "../common/a%20b.json",
                "/common/./a b.json#",
                "https://example.com/v1/inner.json"
            })
    void aReferenceIsAUri(String reference) {
        var schema = parse(
                """
                {"$id": "https://example.com/v1/order.json", "items": {"$ref": "REF"}, "definitions": {
                  "List<A>": {"type": "null"}, "ä +/": {"type": "null"}, "5%": {"type": "null"}, "x": {},
                  "inner": {"$id": "inner.json", "allOf": [{"$ref": "#/definitions/x"}],
                    "definitions": {"x": {"type": "null"}}}}}
                """.replace("REF", reference), Map.of("https://example.com/common/a b.json", "{\"type\":\"null\"}"));
        assertInstanceOf(Decoded.class, decode(schema, "[null]"));
        assertInstanceOf(Mismatch.class, decode(schema, "[1]"));
        assertEquals(
                List.of(), parse("{\"items\":{\"type\":\"null\"}}", Map.of()).obstaclesToRead(schema));
    }

    @Test
    void theTextKeepsItsOrderUnlessItIsNormalized() {
        var schema = parse("{ \"type\" : \"integer\", \"maximum\" : 1.50 }", Map.of());
        assertEquals("{\"type\":\"integer\",\"maximum\":1.50}", schema.canonicalText());
        assertEquals("{\"maximum\":1.50,\"type\":\"integer\"}", schema.normalizedText());
    }

    static ParsedSchema parse(String text, Map<String, String> referenced) {
        var result = JsonSchema.parse(new SchemaSource(text, referenced, true));
        return assertInstanceOf(Parsed.class, result, result.toString()).schema();
    }

    static DecodedRecord decode(ParsedSchema schema, String document) {
        return schema.decode(document.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aTextThatOverflowsTheStackIsRefusedButCanBeRead() {
        var schema = parse("{\"pattern\":\"^(?!x)(ab|c)*$\"}", Map.of());
        String text = '"' + "abc".repeat(300_000) + "!\"";
        assertEquals(
                RecordValidator.TEXT_TOO_LONG,
                schema.validate(null, text.getBytes(StandardCharsets.UTF_8), TreeBudget.UNLIMITED));
        assertEquals(RecordValidator.TEXT_TOO_LONG, schema.encode(JsonValues.parse(text)));
        assertInstanceOf(Decoded.class, schema.decode(text.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void aDynamicReferenceDependsOnTheWayToIt() {
        String text = """
                {"$schema": "https://json-schema.org/draft/2020-12/schema",
                 "properties": {"names": {"$ref": "names"}, "sizes": {"$ref": "sizes"}}, "$defs": {
                  "page": {"$id": "page", "items": {"$dynamicRef": "#row"}, "$defs": {"r": {"$dynamicAnchor": "row"}}},
                  "n": {"$id": "names", "$ref": "page", "$defs": {"r": {"$dynamicAnchor": "row", "type": "string"}}},
                  "s": {"$id": "sizes", "$ref": "page", "$defs": {"r": {"$dynamicAnchor": "row", "type": "number"}}}}}
                """;
        var schema = parse(text, Map.of());
        assertInstanceOf(Encoded.class, schema.encode(JsonValues.parse("{\"names\":[\"a\"],\"sizes\":[1]}")));
        assertInstanceOf(Mismatch.class, schema.encode(JsonValues.parse("{\"names\":[1]}")));
        var stricter = parse(text.replace("number", "integer"), Map.of());
        assertFalse(stricter.obstaclesToRead(schema).isEmpty());
        assertEquals(List.of(), schema.obstaclesToRead(stricter));
    }
}
