package io.millrace.registry.jsonschema;

import static io.millrace.registry.jsonschema.JsonSchemaTest.decode;
import static io.millrace.registry.jsonschema.JsonSchemaTest.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.registry.schema.DecodedRecord.Decoded;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemaCompatibilityTest {

    /// An old and a new schema, whether the new one reads old data, and whether the old one reads new data. Quotes
    /// are left out.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{type:integer}               | {type:number}                             | true  | false",
                "{type:string}                | {type:[string,null]}                      | true  | false",
                "{type:[string,null]}         | {anyOf:[{type:null},{type:string}]}       | true  | true",
                "{type:string,maxLength:5}    | {type:string,maxLength:9}                 | true  | false",
                "{type:string,maxLength:5}    | {type:string,minLength:0}                 | true  | false",
                "{type:string,pattern:a}      | {type:string,pattern:b}                   | false | false",
                "{type:number,maximum:5}      | {type:number,exclusiveMaximum:5}          | false | true",
                "{type:number,multipleOf:4}   | {type:number,multipleOf:2}                | true  | false",
                "{enum:[a,b]}                 | {enum:[a,b,c]}                            | true  | false",
                "{enum:[a,b]}                 | {type:string}                             | true  | false",
                "{properties:{a:{type:null}}} | {properties:{a:{type:null},b:{type:null}}} | false | true",
                "{properties:{a:{type:null}}} | {properties:{a:{type:null},b:{}}}         | true  | true",
                "{properties:{a:{}},additionalProperties:false} | "
                        + "{properties:{a:{},b:{type:null}},additionalProperties:false} | true | false",
                "{type:object}                | {type:object,required:[a]}                | false | true",
                "{type:object}                | {type:object,required:[a],properties:{a:{default:1}}} | true | true",
                "{type:array,items:{type:string}} | {type:array,items:{type:number}}      | false | false",
                "{type:array,items:{type:string}} | {type:array,items:{}}                 | true  | false",
                "{oneOf:[{type:string}]}      | {oneOf:[{type:string},{type:null}]}       | true  | false",
                "{allOf:[{type:string},{maxLength:3}]} | {type:string,maxLength:3}        | true  | true",
                "{type:string}                | {not:{type:null}}                         | false | false",
                "{properties:{a:{$ref:'#'}}}  | {properties:{a:{$ref:'#'}},title:x}       | true  | true",
            })
    void changesThatCannotBeReadAreFound(String old, String changed, boolean readsOld, boolean isReadByOld) {
        var before = parse(withQuotes(old), Map.of());
        var after = parse(withQuotes(changed), Map.of());
        assertEquals(
                readsOld,
                after.obstaclesToRead(before).isEmpty(),
                after.obstaclesToRead(before).toString());
        assertEquals(
                isReadByOld,
                before.obstaclesToRead(after).isEmpty(),
                before.obstaclesToRead(after).toString());
    }

    private static String withQuotes(String schema) {
        return schema.replace("'", "")
                .replaceAll("([$#A-Za-z]+)", "\"$1\"")
                .replace("\"true\"", "true")
                .replace("\"false\"", "false");
    }

    @Test
    void theMessageSaysWhere() {
        var old = parse("{\"properties\":{\"a\":{\"$ref\":\"#/definitions/x\"}},\"definitions\":{\"x\":{}}}", Map.of());
        var changed = parse(
                "{\"properties\":{\"a\":{\"$ref\":\"#/definitions/x\"}},\"definitions\":{\"x\":{\"maximum\":5}}}",
                Map.of());
        assertEquals(List.of("#/definitions/x/maximum is lower"), changed.obstaclesToRead(old));
    }

    @Test
    void referencesInAlternativesAreFollowed() {
        String start =
                "{\"properties\":{\"a\":{\"oneOf\":[{\"$ref\":\"#/definitions/x\"},{\"$ref\":\"#/definitions/y\"}]}},"
                        + "\"definitions\":{\"x\":{\"type\":\"string\"},\"y\":{\"anyOf\":[{\"type\":\"null\"},{\"$ref\":\"#/definitions/z\"}]},"
                        + "\"z\":{\"type\":\"integer\",\"maximum\":";
        var five = parse(start + "5}}}", Map.of());
        var nine = parse(start + "9}}}", Map.of());
        assertEquals(List.of(), nine.obstaclesToRead(five));
        assertEquals(
                List.of("#/properties/a/oneOf has no alternative for all data of the type integer"),
                five.obstaclesToRead(nine));
    }

    @Test
    void combinationsCannotTakeExponentialTime() {
        String choice = "{\"anyOf\":[{\"title\":\"a\"},{\"title\":\"b\"}]}";
        String all = "{\"allOf\":[" + (choice + ",").repeat(60) + "{}],\"title\":\"";
        var obstacles = parse(all + "a\"}", Map.of()).obstaclesToRead(parse(all + "b\"}", Map.of()));
        assertTrue(obstacles.getFirst().contains("too complex"), obstacles.toString());
    }

    @Test
    void aLongChainOfReferencesIsTooComplex() {
        var chain = new StringBuilder("{\"$ref\":\"#/definitions/0\",\"definitions\":{");
        for (int i = 0; i < 5_000; i++) {
            chain.append("\"%d\":{\"$ref\":\"#/definitions/%d\"},".formatted(i, i + 1));
        }
        var schema = parse(chain + "\"5000\":{\"type\":\"string\"}}}", Map.of());
        var text = parse("{\"type\":\"string\"}", Map.of());
        assertTrue(schema.obstaclesToRead(text).getFirst().contains("too complex"));
        assertTrue(text.obstaclesToRead(schema).getFirst().contains("too complex"));
        assertTrue(decode(schema, "1").toString().contains("too complex"));
    }

    /// If there are no obstacles, all data that the old schema allows must be allowed by the new one.
    @Test
    void whatIsCalledCompatibleCanBeRead() {
        long seed = System.nanoTime();
        var random = new Random(seed);
        var documents = new ArrayList<String>();
        for (int i = 0; i < 60; i++) documents.add(randomValue(random, 2));
        int compatible = 0;
        for (int round = 0; round < 400; round++) {
            String old = randomSchema(random, 2);
            String changed = random.nextInt(3) == 0 ? randomSchema(random, 2) : old.replaceFirst("[0-3]", "2");
            var before = parse(old, Map.of());
            var after = parse(changed, Map.of());
            if (!after.obstaclesToRead(before).isEmpty()) continue;
            compatible++;
            for (var document : documents) {
                if (decode(before, document) instanceof Decoded) {
                    assertInstanceOf(
                            Decoded.class,
                            decode(after, document),
                            "seed " + seed + ": " + old + " to " + changed + ": " + document);
                }
            }
        }
        assertTrue(compatible > 50, "only " + compatible + " pairs were compatible, seed " + seed);
    }

    private static String randomSchema(Random random, int depth) {
        int kind = random.nextInt(depth == 0 ? 6 : 14);
        String number = String.valueOf(random.nextInt(4));
        return switch (kind) {
            case 0 -> "{}";
            case 1 -> "{\"type\":\"string\",\"maxLength\":" + number + "}";
            case 2 -> "{\"type\":[\"integer\",\"null\"],\"minimum\":" + number + "}";
            case 3 -> "{\"type\":\"number\",\"exclusiveMaximum\":" + number + "}";
            case 4 -> "{\"enum\":[" + number + ",\"a\",null]}";
            case 5 -> "{\"type\":\"string\",\"minLength\":" + number + "}";
            case 6 ->
                "{\"type\":\"array\",\"items\":" + randomSchema(random, depth - 1) + ",\"maxItems\":" + number + "}";
            case 7 -> "{\"anyOf\":[" + randomSchema(random, depth - 1) + "," + randomSchema(random, depth - 1) + "]}";
            case 8 -> "{\"allOf\":[" + randomSchema(random, depth - 1) + "," + randomSchema(random, depth - 1) + "]}";
            case 9 ->
                "{\"type\":\"object\",\"patternProperties\":{\"^a\":" + randomSchema(random, depth - 1)
                        + "},\"additionalProperties\":" + randomSchema(random, depth - 1) + "}";
            default ->
                "{\"type\":\"object\",\"properties\":{\"a\":" + randomSchema(random, depth - 1) + ",\"b\":"
                        + randomSchema(random, depth - 1) + "}"
                        + (random.nextBoolean() ? ",\"required\":[\"a\"]" : "")
                        + (random.nextBoolean() ? ",\"additionalProperties\":false" : "") + "}";
        };
    }

    private static String randomValue(Random random, int depth) {
        return switch (random.nextInt(depth == 0 ? 4 : 8)) {
            case 0 -> "null";
            case 1 -> String.valueOf(random.nextInt(5));
            case 2 -> "1.5";
            case 3 -> "\"" + "a".repeat(random.nextInt(4)) + "\"";
            case 4 -> "[" + randomValue(random, depth - 1) + "," + randomValue(random, depth - 1) + "]";
            case 5 -> "{}";
            case 6 -> "{\"a\":" + randomValue(random, depth - 1) + "}";
            default ->
                "{\"a\":" + randomValue(random, depth - 1) + ",\"ab\":" + randomValue(random, depth - 1) + ",\"b\":"
                        + randomValue(random, depth - 1) + "}";
        };
    }
}
