package io.millrace.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Known fields and parameters of a request have their effect, and others are ignored.
class RequestFieldsTest {

    private final RegistryClient client = new RegistryClient();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            PUT  | /config                    | {'compatibility':'NONE','owner':'shop'}
            PUT  | /config                    | {'compatibilityPolicy':'LOGICAL'}
            PUT  | /config                    | {'defaultRuleSet':{'rules':[{}]}}
            PUT  | /mode                      | {'mode':'READONLY','force':true}
            POST | /subjects/a/versions       | {'schema':'','compatibility':'NONE','name':'a'}
            POST | /subjects/a/versions       | {'metadata':{'owner':'shop'}}
            POST | /subjects/a/versions       | {'ruleSet':{'domainRules':[{'name':'r','owner':'shop'}]}}
            POST | /subjects/a/versions       | {'ruleSet':{'domainRules':[{'type':'CEL','expr':'true'}]}}
            POST | /subjects/b/versions       | {'schema':'[]','references':[{'name':'a','subject':'a','version':1,'id':1}]}
            GET  | /subjects?prefix=a         | ``
            GET  | /subjects?limit=9999999999 | ``
            GET  | /subjects?key=1            | ``
            GET  | /schemas/ids/1?format=yaml | ``
            """)
    void whatIsUnknownIsIgnored(String method, String target, String body) {
        client.register("a", "\"int\"");
        assertEquals(0, send(method, target, body));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'metadata':{'tags':{'A.b':'PII'}}
            'metadata':{'tags':['PII'],'properties':'x','sensitive':1}
            'ruleSet':{'domainRules':[{'name':'r','mode':'X','type':1,'disabled':false},7],'migrationRules':1}
            'ruleSet':{'domainRules':[{'name':'r','disabled':true},{'name':'r','disabled':false}]}
            """)
    void metadataAndRulesAreStoredAsTheyAreWritten(String member) {
        client.register("a", "\"int\"");
        assertEquals(0, send("POST", "/subjects/a/versions", "{" + member + "}"));
        String stored = client.get("/subjects/a/versions/2");
        assertTrue(stored.contains(member.replace('\'', '"')), stored);
        assertEquals("[]", client.get("/schemas?ruleType=CEL"));
    }

    @Test
    void settingsThatOnlyClientsUseAreKept() {
        assertEquals(0, send("PUT", "/config/a", "{'validateRules':true,'aliasForDeks':'b'}"));
        String config = client.get("/config/a");
        assertTrue(config.contains("\"validateRules\":true") && config.contains("\"aliasForDeks\":\"b\""), config);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            42203 | PUT    | /config                         | {'compatibilityPolicy':'BOGUS'}
            42204 | PUT    | /mode                           | {'mode':'FORWARD'}
            400   | POST   | /subjects/a/versions            | {'schemaTagsToAdd':[{'tags':['PII']}]}
            400   | DELETE | /subjects/a?dryRun              | ``
            400   | DELETE | /subjects/a?dryRun=None         | ``
            0     | POST   | /subjects/a/versions?normalize=None | {'schema':''}
            0     | GET    | /subjects/a/versions?deleted=undefined | ``
            400   | DELETE | /subjects/a?dryRun=true         | ``
            0     | GET    | /schemas/ids/1?format=&x=false  | ``
            0     | GET    | /schemas/ids/1?format=ignore_extensions | ``
            0     | POST   | /subjects/a/versions            | {'schema':'','newerFlag':false}
            0     | POST   | /subjects/a/versions?normalize=False | {'schema':'','subject':'a','ts':1,'newer':null}
            """)
    void aKnownFieldWithAnInvalidValueIsRefused(int code, String method, String target, String body) {
        client.register("a", "\"int\"");
        assertEquals(code, send(method, target, body));
        assertEquals(1, client.topic.size());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            0   | {'properties':{'a':{'type':'string'},'b':{'type':'null'}}}
            0   | {'properties':{'a':{'type':'string'}},'additionalProperties':false}
            409 | {'properties':{'a':{'type':'null'}}}
            409 | {'properties':{'b':{}},'required':['b']}
            409 | {'additionalProperties':false}
            """)
    void thePolicyLenientOverlooksUndeclaredPropertiesOnly(int code, String changed) {
        assertEquals(0, registerJson("{'properties':{'a':{'type':'string'}}}"));
        assertEquals(409, registerJson(changed));
        send("PUT", "/config", "{'compatibilityPolicy':'lenient'}");
        assertEquals(code, registerJson(changed));
    }

    @Test
    void aListOfSchemasHasAliasesAndCanBeLimitedToATypeOfRule() {
        client.register("a", "\"int\"");
        send("POST", "/subjects/a/versions", "{'ruleSet':{'domainRules':[{'name':'r','type':'ENCRYPT'}]}}");
        send("PUT", "/config/b", "{'alias':'a'}");
        String list = client.get("/schemas?ruleType=ENCRYPT&aliases=true");
        assertTrue(
                list.startsWith("[{\"subject\":\"a\",\"version\":2") && list.endsWith("\"aliases\":[\"b\"]}]"), list);
    }

    @Test
    void aRegistrationIsAnsweredInTheFormatsThatItAsksFor() {
        client.register(":.c:f", "{\"type\":\"fixed\",\"name\":\"F\",\"size\":1}");
        String body = client.send(
                        "POST",
                        "/subjects/:.c:a/versions?format=resolved&referenceFormat=qualified",
                        RegistryClient.requestWithReference("AVRO", "[\"F\"]", "F", "f"))
                .body();
        assertTrue(body.contains("fixed") && body.contains("\":.c:f\""), body);
    }

    @Test
    void theSpellingsOfThePythonClientWork() {
        for (var subject : List.of("a1", "a2", "b")) client.register(subject, "\"int\"");
        send("DELETE", "/subjects/a1", "");
        assertEquals("[\"a1\"]", client.get("/subjects?deleted=false&deleted_only=true&offset=0&limit=-1"));
        assertEquals("[\"a2\"]", client.get("/subjects?subject=a"));
        send("PUT", "/config", "{'compatibility':'FULL','compatibilityLevel':'BACKWARD'}");
        assertTrue(client.get("/config").contains("FULL"));
    }

    @Test
    void anotherMethodIsToldWhichAreAllowed() {
        assertEquals(
                "GET, HEAD, POST",
                client.send("PUT", "/subjects/a/versions", "").headers().get("Allow"));
    }

    private int registerJson(String schema) {
        return send("POST", "/subjects/a/versions", RegistryClient.request("JSON", schema.replace('\'', '"')));
    }

    private int send(String method, String target, String body) {
        return client.errorCode(method, target, body.replace('\'', '"'));
    }

    @Test
    void aStoredSchemaStaysUsableAlthoughANewOneWouldBeRefused() {
        String stored = RegistryClient.request("PROTOBUF", "syntax = \"proto3\"; enum E { A = 1; }");
        send("PUT", "/config", "{'validateNewSchemas':false,'defaultMetadata':{'properties':{'owner':'shop'}}}");
        assertEquals(0, send("POST", "/subjects/a/versions", stored));
        send("PUT", "/config", "{'validateNewSchemas':true}");

        assertEquals(0, send("POST", "/subjects/a/versions", stored));
        assertEquals("[1]", client.get("/subjects/a/versions"));
        assertEquals(
                "{\"is_compatible\":true}",
                client.send("POST", "/compatibility/subjects/a/versions", stored)
                        .body());
        assertEquals(0, send("POST", "/subjects/a/versions", "{'metadata':{'properties':{'owner':'bank'}}}"));
        assertEquals(42201, send("POST", "/subjects/a/versions", stored.replace("A = 1", "A = 2")));
        assertEquals(42201, send("POST", "/subjects/b/versions", stored));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "repeated BEntry b = 1; message BEntry { option map_entry = true; string key = 1; int32 value = 2; }",
                "repeated .A.BEntry b = 1; message BEntry { option map_entry = true; optional string key = 1; optional A value = 2; }",
                "int32 b = 1 [(confluent.field_meta) = { params: [{ value: 'int8', key: 'connect.type' }] }];",
                "string b = 1 [(.confluent.field_meta) = { tags: ['PII', 'NAME'] }];",
                "oneof _b { string b = 1 [json_name = 'b']; } reserved 2 to 2, 9 to max;"
            })
    void protobufIsAcceptedAsSerializersPrintIt(String members) {
        String file = "syntax = 'proto3'; message A { " + members + " }";
        var reply = client.send("POST", "/subjects/a/versions", RegistryClient.request("PROTOBUF", file));
        assertEquals(200, reply.status(), reply.body());
    }

    @Test
    void headFindsASubjectWhoseSlashesWereDecoded() {
        client.register("shop%2Fmoney", "\"int\"");
        assertEquals(0, send("HEAD", "/subjects/shop/money/versions/1", ""));
    }

    @Test
    void aFlagThatIsNotTrueIsFalse() {
        client.register("a", "\"int\"");
        assertEquals(0, send("DELETE", "/subjects/a?permanent=yes", ""));
        assertEquals("[]", client.get("/subjects?deleted=undefined"));
        assertEquals("[\"a\"]", client.get("/subjects?deleted=True"));
    }
}
