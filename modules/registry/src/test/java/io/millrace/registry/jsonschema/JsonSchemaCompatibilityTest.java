package io.millrace.registry.jsonschema;

import static io.millrace.registry.jsonschema.JsonSchemaTest.decode;
import static io.millrace.registry.jsonschema.JsonSchemaTest.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Seeds;
import io.millrace.registry.jsonschema.bundle.Draft;
import io.millrace.registry.schema.DecodedRecord.Decoded;
import io.millrace.registry.schema.ParsedSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
                "{type:string}                | {not:{type:null}}                         | true  | false",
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'contentEncoding':'base64','contentMediaType':'application/json'} | {'contentMediaType':'application/json'}
            {'items':{}} | {'items':{'$ref':'http://json-schema.org/draft-07/schema#'}}
            """)
    void aNewDemandOnEmbeddedDocumentsIsFound(String old, String changed) {
        var after = parse(changed.replace('\'', '"'), Map.of());
        assertFalse(
                after.obstaclesToRead(parse(old.replace('\'', '"'), Map.of())).isEmpty());
        assertEquals(List.of(), parse("{}", Map.of()).obstaclesToRead(after));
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
        String expressions = repeated(60, "{'patternProperties':{'a%d':{'type':'null'}}}");
        var old = schema("{'allOf':[" + expressions + "]}");
        var obstacles = schema("{'additionalProperties':false}").obstaclesToRead(old);
        assertTrue(obstacles.getFirst().contains("too complex"), obstacles.toString());
    }

    @Test
    void whatIsEqualIsCompatibleAtAnySize() {
        String choices = repeated(3_000, "{'oneOf':[{'required':['a%d']},{'items':{'$ref':'#'}}],'title':'old'}");
        String old = "{'allOf':[" + choices + "]}";
        assertEquals(List.of(), schema(old.replace("old", "new")).obstaclesToRead(schema(old)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "oneOf {'type':'object','required':['k'],'properties':{'k':{'const':%d},'v':{'$ref':'#/$defs/v'}}}",
                "allOf {'if':{'properties':{'k':{'const':%d}}},'then':{'properties':{'v':{'$ref':'#/$defs/v'}}}}"
            })
    void aChangeThatManyBranchesShareIsDecided(String shape) {
        String old = "{'%s':[%s],'$defs':{'v':{'maxLength':1}}}"
                .formatted(shape.substring(0, 5), repeated(100, shape.substring(5)));
        var wider = schema(old.replace("'maxLength':1", "'maxLength':2"));
        assertEquals(List.of(), wider.obstaclesToRead(schema(old)));
        assertTrue(schema(old).obstaclesToRead(wider).getFirst().startsWith("#/"));
    }

    private static String repeated(int count, String template) {
        return IntStream.range(0, count).mapToObj(template::formatted).collect(Collectors.joining(","));
    }

    private static ParsedSchema schema(String text) {
        return parse(text.replace('\'', '"'), Map.of());
    }

    /// The definition `x` allows `a`, or `a` and `b`; the flags say whether it may be widened and narrowed.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            if:{type:string},then:X                    | true  | false
            if:{type:null},else:X                      | true  | false
            if:X,then:false                            | false | true
            not:X                                      | false | true
            not:{not:X}                                | true  | false
            contains:X                                 | true  | false
            contains:X,maxContains:1                   | false | false
            propertyNames:X                            | true  | false
            unevaluatedItems:X                         | true  | false
            unevaluatedProperties:X                    | true  | false
            dependentSchemas:{p:{properties:{q:X}}}    | true  | false
            oneOf:[X,{const:b}]                        | false | true
            items:{$dynamicRef:#x}                     | true  | false
            """)
    void aDefinitionIsComparedBehindEachKeyword(String keywords, boolean mayWiden, boolean mayNarrow) {
        String start = "{" + keywords.replace("X", "{$ref:#x}") + ",$defs:{x:{$dynamicAnchor:x,enum:";
        assertChange(start + "[a]}}}", start + "[a,b]}}}", mayWiden, mayNarrow);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {unevaluatedProperties:false}       | {unevaluatedProperties:false,properties:{a:{type:null}}}
            {unevaluatedProperties:false}       | {unevaluatedProperties:false,allOf:[{properties:{a:{}}}]}
            {additionalProperties:false}        | {unevaluatedProperties:false,anyOf:[{properties:{a:{}}}]}
            {unevaluatedItems:false}            | {unevaluatedItems:false,prefixItems:[{type:null}]}
            {dependentRequired:{a:[b,c]}}       | {dependentRequired:{a:[b]}}
            {required:[b]}                      | {dependentRequired:{a:[b]}}
            {contains:{const:1},minContains:2}  | {contains:{const:1}}
            {enum:[ab,ac]}                      | {type:string,maxLength:2,pattern:a}
            {const:1.0}                         | {enum:[1,2]}
            {const:{a:1}}                       | {required:[a],additionalProperties:{type:integer}}
            {type:boolean}                      | {enum:[true,false,1]}
            {type:integer,exclusiveMinimum:0}   | {minimum:1,multipleOf:0.5}
            {maxItems:1}                        | {uniqueItems:true}
            {not:{required:[a]}}                | {properties:{a:{type:null}}}
            {oneOf:[{minimum:1},{maximum:5}]}   | {anyOf:[{minimum:1},{maximum:5}]}
            """)
    void aSafeChangeIsAcceptedAndItsReverseIsNot(String narrow, String wide) {
        assertChange(narrow, wide, true, false);
    }

    private static void assertChange(String old, String changed, boolean readsOld, boolean isReadByOld) {
        String start = "{'$schema':'" + Draft.V2020.id() + "',";
        var before = schema(start + withQuotes(old).substring(1));
        var after = schema(start + withQuotes(changed).substring(1));
        assertEquals(
                List.of(readsOld, isReadByOld),
                List.of(
                        after.obstaclesToRead(before).isEmpty(),
                        before.obstaclesToRead(after).isEmpty()));
    }

    @Test
    void aLookaheadDecidesWhichPropertiesAPatternCovers() {
        String old = "{'properties':{'shop':{'type':'string'}},'additionalProperties':false";
        String added = old + ",'patternProperties':{'^(?!%s$)':{'type':'integer'}}}";
        assertEquals(List.of(), schema(added.formatted("shop")).obstaclesToRead(schema(old + "}")));
        assertEquals(
                1,
                schema(added.formatted("town"))
                        .obstaclesToRead(schema(old + "}"))
                        .size());
    }

    @Test
    void anOpenTypeOfEventCanBeAddedToOneOf() {
        String start = "{'oneOf':[{'type':'object','required':['a']}";
        assertEquals(List.of(), schema(start + ",{'required':['b']}]}").obstaclesToRead(schema(start + "]}")));
    }

    @Test
    void aLongChainOfReferencesIsTooComplex() {
        var chain = new StringBuilder("{\"$ref\":\"#/definitions/0\",\"definitions\":{");
        for (int i = 0; i < 5_000; i++) {
            chain.append("\"%d\":{\"anyOf\":[{\"$ref\":\"#/definitions/%d\"}]},".formatted(i, i + 1));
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
        long seed = Seeds.any();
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
