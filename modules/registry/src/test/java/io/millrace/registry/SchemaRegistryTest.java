package io.millrace.registry;

import static io.millrace.registry.RegistryClient.request;
import static io.millrace.registry.RegistryClient.requestWithReference;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.json.JsonValues;
import io.millrace.registry.rest.RegistryAccess;
import io.millrace.registry.rest.RegistryRequest;
import io.millrace.registry.schema.DecodedRecord.Decoded;
import io.millrace.registry.schema.DecodedRecord.Mismatch;
import io.millrace.registry.schema.EncodedRecord.Encoded;
import io.millrace.registry.state.RecordCodec;
import io.millrace.registry.state.RegistryRecord;
import io.millrace.registry.state.TopicRecord;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaRegistryTest {

    private static final String LINE =
            "{\"type\":\"record\",\"name\":\"Line\",\"fields\":[{\"name\":\"sku\",\"type\":\"string\"}]}";
    private static final String ORDER =
            "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"line\",\"type\":\"Line\"}]}";

    private final RegistryClient client = new RegistryClient();

    @Test
    void theSameSchemaHasOneIdInAllSubjects() {
        assertEquals(1, client.register("a", "\"int\""));
        assertEquals(2, client.register("b", "\"string\""));
        assertEquals(1, client.register("b-2", " { \"type\" : \"int\" } "));
        assertEquals(1, client.register("a", "\"int\""));
        assertEquals("[1]", client.get("/subjects/a/versions"));
        assertEquals("[\"a\",\"b-2\"]", client.get("/schemas/ids/1/subjects"));
        assertEquals(
                "[{\"subject\":\"a\",\"version\":1},{\"subject\":\"b-2\",\"version\":1}]",
                client.get("/schemas/ids/1/versions"));
        assertEquals("{\"schemaType\":\"AVRO\",\"schema\":\"\\\"int\\\"\"}", client.get("/schemas/ids/1"));
        assertEquals("\"int\"", client.get("/schemas/ids/1/schema"));
    }

    @Test
    void aVersionIsFoundByNumberAndBySchema() {
        client.register("a", "\"int\"");
        client.register("a", "\"long\"");
        String latest =
                "{\"subject\":\"a\",\"version\":2,\"id\":2,\"schemaType\":\"AVRO\",\"schema\":\"\\\"long\\\"\"}";
        assertEquals(latest, client.get("/subjects/a/versions/latest"));
        assertEquals(latest, client.get("/subjects/a/versions/2"));
        assertEquals(
                latest, client.send("POST", "/subjects/a", request("\"long\"")).body());
        assertEquals("\"long\"", client.get("/subjects/a/versions/-1/schema"));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {
                "GET, /subjects/x/versions, , 40401",
                "GET, /subjects/x/versions/1, , 40401",
                "GET, /subjects/a/versions/2, , 40402",
                "GET, /subjects/a/versions/0, , 42202",
                "GET, /subjects/a/versions/x, , 42202",
                "GET, /schemas/ids/9, , 40403",
                "GET, /schemas/ids/x, , 40403",
                "POST, /subjects/x, `{\"schema\":\"\\\"int\\\"\"}`, 40401",
                "POST, /subjects/a, `{\"schema\":\"\\\"bytes\\\"\"}`, 40403",
                "POST, /subjects/a/versions, `{\"schema\":\"{\"}`, 42201",
                "POST, /subjects/a/versions, `{\"schema\":\"\\\"int\\\"\",\"schemaType\":\"XML\"}`, 42201",
                "POST, /subjects/x/versions, `{}`, 42201",
                "POST, /subjects/a/versions, `{`, 400",
                "POST, /subjects/a/versions, `{\"schema\":5}`, 400",
                "POST, /subjects/__GLOBAL/versions, `{\"schema\":\"\\\"int\\\"\"}`, 42208",
                "POST, /subjects/a/versions, `{\"schema\":\"\\\"bytes\\\"\",\"id\":7}`, 42205",
                "POST, /subjects/a/versions, `{\"schema\":\"\\\"bytes\\\"\"}`, 409",
                "POST, /compatibility/subjects/a/versions/7, `{\"schema\":\"\\\"int\\\"\"}`, 40402",
                "PUT, /config, `{\"compatibility\":\"SOME\"}`, 42203",
                "PUT, /mode, `{\"mode\":\"OFF\"}`, 42204",
                "GET, /config/a, , 40408",
                "GET, /mode/a, , 40409",
                "DELETE, /subjects/x, , 40401",
                "DELETE, /subjects/a?permanent=true, , 40405",
                "DELETE, /subjects/a/versions/1?permanent=true, , 40407",
                "DELETE, /subjects/a/versions/3, , 40402",
                "DELETE, /config/a, , 40401",
                "PATCH, /subjects, , 405",
                "GET, /nothing, , 404",
                "GET, /subjects/%zz, , 400",
            })
    void errorsHaveTheCodesOfConfluentsRegistry(String method, String target, String body, int code) {
        client.register("a", "\"int\"");
        int before = client.topic.size();
        assertEquals(code, client.errorCode(method, target, body == null ? "" : body));
        assertEquals(before, client.topic.size());
    }

    @Test
    void aSchemaThatIsNotInAFieldOfTheBodyIsRefused() {
        client.register("a", "\"int\"");
        for (var path : List.of("/subjects/a/versions", "/subjects/new/versions", "/subjects/a")) {
            var reply = client.send("POST", path, LINE);
            assertEquals(400, reply.status(), path);
            assertTrue(reply.body().contains("no field 'schema'"), reply.body());
        }
        assertEquals(400, client.errorCode("POST", "/subjects/a/versions", "{\"id\":\"urn:a\",\"type\":\"object\"}"));
    }

    @Test
    void theLatestVersionIsCopiedWithOtherMetadata() {
        client.register("a", "\"int\"");
        var copy = client.send(
                "POST", "/subjects/a/versions", "{\"metadata\":{\"properties\":{\"owner\":\"me\"}},\"ruleSet\":null}");
        assertEquals(2, RegistryClient.number(copy, "version"));
        assertEquals("\"int\"", client.get("/subjects/a/versions/2/schema"));
    }

    @Test
    void jsonIsEncodedByTheLatestVersionOfASubject() {
        client.register("avro", "\"int\"");
        client.register("avro", "\"long\"");
        client.send("POST", "/subjects/json/versions", request("JSON", "{\"type\":\"integer\"}"));
        client.send("POST", "/subjects/proto/versions", request("PROTOBUF", "syntax = \"proto3\"; message A {}"));
        var seven = JsonValues.parse("7");
        assertEquals(
                new Encoded(ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 2, 14})), client.registry.encode("avro", seven));
        assertEquals(
                new Encoded(ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 3, '7'})), client.registry.encode("json", seven));
        assertInstanceOf(Mismatch.class, client.registry.encode("json", JsonValues.parse("\"7\"")));
        assertEquals(
                new Encoded(ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 4, 0})),
                client.registry.encode("proto", JsonValues.parse("{}")));
        assertInstanceOf(Mismatch.class, client.registry.encode("missing", seven));
    }

    @Test
    void aBodyThatBrowsersSendWithoutAskingIsRefused() {
        for (var type : List.of("", "text/plain", "application/x-www-form-urlencoded", "multipart/form-data")) {
            var reply = client.registry.handle(
                    new RegistryRequest("POST", "/subjects/a/versions", "", type, request("\"int\"")),
                    RegistryAccess.UNLIMITED);
            assertEquals(415, reply.status(), type);
        }
    }

    @Test
    void aDeletedSubjectCanBeReadAndIsThenDeletedForGood() {
        client.register("a", "\"int\"");
        client.register("a", "\"long\"");
        assertEquals("[1,2]", client.send("DELETE", "/subjects/a", "").body());
        assertEquals("[]", client.get("/subjects"));
        assertEquals("[\"a\"]", client.get("/subjects?deleted=true"));
        assertEquals("[\"a\"]", client.get("/subjects?deletedOnly=true"));
        assertEquals("\"int\"", client.get("/schemas/ids/1/schema"));
        assertEquals(40404, client.errorCode("DELETE", "/subjects/a", ""));
        assertEquals(40401, client.errorCode("GET", "/subjects/a/versions", ""));
        assertEquals("[1,2]", client.get("/subjects/a/versions?deleted=true"));

        assertEquals(
                "[1,2]", client.send("DELETE", "/subjects/a?permanent=true", "").body());
        assertEquals("[]", client.get("/subjects?deleted=true"));
        assertEquals(40403, client.errorCode("GET", "/schemas/ids/1", ""));
        assertEquals(3, client.register("a", "\"int\""), "ids are not used again");
    }

    @Test
    void aDeletedVersionComesBackWithItsIdAndANewNumber() {
        client.register("a", "\"int\"");
        client.register("a", "\"long\"");
        assertEquals("1", client.send("DELETE", "/subjects/a/versions/1", "").body());
        assertEquals(40406, client.errorCode("DELETE", "/subjects/a/versions/1", ""));
        assertEquals("[2]", client.get("/subjects/a/versions"));
        assertEquals("[-1,2]", client.get("/subjects/a/versions?deletedAsNegative=true"));
        client.send("PUT", "/config/a", "{\"compatibility\":\"NONE\"}");
        assertEquals(1, client.register("a", "\"int\""));
        assertEquals("[2,3]", client.get("/subjects/a/versions?deleted=true"));
    }

    @Test
    void aReferencedSchemaIsUsedAndCannotBeDeleted() {
        client.register("line", LINE);
        String request = requestWithReference("AVRO", ORDER, "Line", "line");
        assertEquals(2, RegistryClient.number(client.send("POST", "/subjects/order/versions", request), "id"));
        assertEquals("[2]", client.get("/subjects/line/versions/1/referencedby"));
        assertEquals(ORDER, client.get("/subjects/order/versions/1/schema"));
        String resolved = client.get("/subjects/order/versions/1/schema?format=resolved");
        assertTrue(resolved.contains("sku"), resolved);
        assertEquals(2, client.register("order", resolved), "the same schema without references");

        assertEquals(42206, client.errorCode("DELETE", "/subjects/line", ""));
        assertEquals(42206, client.errorCode("DELETE", "/subjects/line/versions/1", ""));
        client.send("DELETE", "/subjects/order", "");
        assertEquals("[1]", client.send("DELETE", "/subjects/line", "").body());
        assertEquals(42206, client.errorCode("DELETE", "/subjects/line?permanent=true", ""));
        assertEquals(
                "sku",
                JsonValues.parse(client.get("/schemas/ids/2/schema?format=resolved"))
                                .toString()
                                .contains("sku")
                        ? "sku"
                        : "",
                "deleted references still work");
        assertEquals(42201, client.errorCode("POST", "/subjects/other/versions", request));
    }

    @Test
    void contextsHaveTheirOwnIds() {
        client.register("a", "\"int\"");
        client.register("a", "\"long\"");
        assertEquals(1, client.register(":.test:a", "\"string\""));
        assertEquals(
                2,
                RegistryClient.number(
                        client.send("POST", "/contexts/.test/subjects/b/versions", request("\"int\"")), "id"));
        assertEquals("[\".\",\".test\"]", client.get("/contexts"));
        assertEquals("[\":.test:a\",\":.test:b\",\"a\"]", client.get("/subjects"));
        assertEquals("[\"a\"]", client.get("/subjects?subjectPrefix="));
        assertEquals("[\":.test:a\",\":.test:b\"]", client.get("/contexts/test/subjects"));
        assertEquals("\"int\"", client.get("/schemas/ids/1/schema"));
        assertEquals("\"string\"", client.get("/schemas/ids/1/schema?subject=:.test:"));
        assertEquals("\"int\"", client.get("/contexts/.test/schemas/ids/2/schema"));
        assertEquals("\"int\"", client.get("/schemas/ids/2/schema?subject=b"), "the only subject b");
        assertEquals(42211, client.errorCode("DELETE", "/contexts/.test", ""));
    }

    @Test
    void settingsOfASubjectComeFirst() {
        assertEquals("{\"compatibilityLevel\":\"BACKWARD\"}", client.get("/config"));
        assertEquals(
                "{\"compatibility\":\"FULL\"}",
                client.send("PUT", "/config", "{\"compatibility\":\"full\"}").body());
        assertEquals("{\"compatibilityLevel\":\"FULL\"}", client.get("/config/a?defaultToGlobal=true"));
        client.send("PUT", "/config/a", "{\"compatibility\":\"NONE\",\"normalize\":true}");
        assertEquals("{\"compatibilityLevel\":\"NONE\",\"normalize\":true}", client.get("/config/a"));
        client.send("PUT", "/config/a", "{\"normalize\":null}");
        assertEquals("{\"compatibilityLevel\":\"NONE\"}", client.get("/config/a"));
        assertEquals(
                "{\"compatibilityLevel\":\"NONE\"}",
                client.send("DELETE", "/config/a", "").body());
        assertEquals(40408, client.errorCode("GET", "/config/a", ""));
    }

    @Test
    void aReadOnlySubjectStillAnswersProducersWithKnownSchemas() {
        client.register("a", "\"int\"");
        client.send("PUT", "/mode", "{\"mode\":\"READONLY\"}");
        assertEquals("{\"mode\":\"READONLY\"}", client.get("/mode/a?defaultToGlobal=true"));
        assertEquals(1, client.register("a", "\"int\""));
        assertEquals(42205, client.errorCode("POST", "/subjects/a/versions", request("\"long\"")));
        assertEquals(42205, client.errorCode("DELETE", "/subjects/a", ""));
        assertEquals(42205, client.errorCode("PUT", "/config/a", "{\"compatibility\":\"NONE\"}"));
        client.send("PUT", "/mode/a", "{\"mode\":\"READWRITE\"}");
        assertEquals(2, client.register("a", "\"long\""));
    }

    @Test
    void importedSchemasKeepTheirIdsAndVersions() {
        client.register("other", "\"int\"");
        assertEquals(42205, client.errorCode("PUT", "/mode", "{\"mode\":\"IMPORT\"}"));
        client.send("PUT", "/mode/a", "{\"mode\":\"IMPORT\"}");
        String imported = "{\"schema\":\"\\\"bytes\\\"\",\"id\":40,\"version\":5}";
        assertEquals(0, client.errorCode("POST", "/subjects/a/versions", imported));
        assertEquals(0, client.errorCode("POST", "/subjects/a/versions", imported));
        assertEquals("[5]", client.get("/subjects/a/versions"));
        assertEquals(42205, client.errorCode("POST", "/subjects/a/versions", imported.replace("bytes", "long")));
        assertEquals(42205, client.errorCode("POST", "/subjects/a/versions", request("\"long\"")));
        client.send("PUT", "/mode/a", "{\"mode\":\"READWRITE\"}");
        assertEquals(41, client.register("b", "\"long\""));
    }

    @Test
    void anImportTakesNoIdFromOtherSchemas() {
        client.register("other", "\"int\"");
        client.send("PUT", "/mode/a", "{\"mode\":\"IMPORT\"}");
        String same = "{\"schema\":\"\\\"int\\\"\",\"id\":1}";
        String withReference =
                same.replace("}", ",\"references\":[{\"name\":\"n\",\"subject\":\"other\",\"version\":1}]}");
        assertEquals(42205, client.errorCode("POST", "/subjects/a/versions", withReference));
        assertEquals(0, client.errorCode("POST", "/subjects/a/versions", same));
        String highest = "{\"schema\":\"\\\"long\\\"\",\"id\":2147483647}";
        assertEquals(42205, client.errorCode("POST", "/subjects/a/versions", highest));
        assertEquals(2, client.register("b", "\"long\""));
    }

    @Test
    void aListThatTakesTooMuchMemoryIsRefused() {
        String doc = "x".repeat(900_000);
        for (int i = 0; i < 40; i++) {
            client.register(
                    "a" + i, "{\"type\":\"fixed\",\"name\":\"F%d\",\"size\":1,\"doc\":\"%s\"}".formatted(i, doc));
        }
        assertEquals(400, client.errorCode("GET", "/schemas", ""));
        assertEquals(0, client.errorCode("GET", "/schemas?limit=20", ""));
    }

    @Test
    void aRequestComparesALimitedAmountOfText() {
        String schema = "{\"type\":\"fixed\",\"name\":\"F\",\"size\":1,\"doc\":\"%s\"}";
        String doc = "x".repeat(900_000);
        client.send("PUT", "/config/a", "{\"compatibility\":\"NONE\"}");
        for (int i = 0; i < 60; i++) {
            // with metadata of its own, a version is not parsed again to find out whether it is the same as the next
            String metadata = "{\"metadata\":{\"properties\":{\"n\":\"" + i + "\"}},";
            String body = metadata + request(schema.formatted(doc + i)).substring(1);
            assertEquals(0, client.errorCode("POST", "/subjects/a/versions", body));
        }
        client.send("PUT", "/config/a", "{\"compatibility\":\"FULL_TRANSITIVE\"}");
        assertEquals(409, client.errorCode("POST", "/subjects/a/versions", request(schema.formatted(doc))));
        client.send("PUT", "/config/a", "{\"compatibility\":\"FULL\"}");
        assertEquals(0, client.errorCode("POST", "/subjects/a/versions", request(schema.formatted(doc))));
    }

    @Test
    void metadataIsInheritedAndMakesANewVersion() {
        String withOwner = "{\"schema\":\"\\\"int\\\"\",\"metadata\":{\"properties\":{\"owner\":\"me\"}}}";
        client.register("a", "\"int\"");
        assertEquals(2, RegistryClient.number(client.send("POST", "/subjects/a/versions", withOwner), "id"));
        assertEquals(1, client.register("a", "\"int\""), "the first version is still there");
        assertEquals(3, client.register("a", "\"long\""));
        assertTrue(client.get("/subjects/a/versions/3").contains("\"owner\":\"me\""));
        assertEquals("[1,2,3]", client.get("/subjects/a/versions"));
    }

    @Test
    void aVersionIsFoundByItsMetadata() {
        String owned = "{\"schema\":\"\\\"int\\\"\",\"metadata\":{\"properties\":{\"owner\":\"me\"}}}";
        client.send("POST", "/subjects/a/versions", owned);
        client.send("POST", "/subjects/a/versions", owned.replace("me", "you"));
        assertTrue(client.get("/subjects/a/metadata?key=owner&value=me").contains("\"version\":1"));
        assertEquals(40403, client.errorCode("GET", "/subjects/a/metadata?key=owner&value=her", ""));
    }

    /// The MD5 checksum of `"int"`.
    @Test
    void aSchemaHasTheSameGuidInAllRegistries() {
        String guid = "ef524ea1-b91e-7317-3d93-8ade36c1db32";
        client.register(":.test:a", "\"int\"");
        assertEquals("{\"schemaType\":\"AVRO\",\"schema\":\"\\\"int\\\"\"}", client.get("/schemas/guids/" + guid));
        assertEquals(40403, client.errorCode("GET", "/schemas/guids/other", ""));
    }

    @Test
    void anAliasLeadsToItsSubject() {
        client.register("orders-value", "\"int\"");
        client.send("PUT", "/config/old-orders", "{\"alias\":\"orders-value\"}");
        assertEquals("\"int\"", client.get("/subjects/old-orders/versions/latest/schema"));
    }

    @Test
    void listsAreGivenInPages() {
        for (var subject : List.of("d", "c", "b", "a")) client.register(subject, "\"int\"");
        assertEquals("[\"b\",\"c\"]", client.get("/subjects?offset=1&limit=2"));
        assertEquals("[]", client.get("/subjects?offset=9"));
        client.register("a", "\"long\"");
        assertEquals(
                "[{\"subject\":\"a\",\"version\":2,\"id\":2,\"schemaType\":\"AVRO\",\"schema\":\"\\\"long\\\"\"}]",
                client.get("/schemas?latestOnly=true&limit=1"));
    }

    @Test
    void recordsAreDecodedByTheirId() {
        client.register("a", "\"int\"");
        assertEquals(
                "Decoded[value=JsonNumber[value=-1]]",
                client.decode(new byte[] {0, 0, 0, 0, 1, 1}).toString());
        assertEquals(
                new Mismatch("", "there is no schema with the id 2"), client.decode(new byte[] {0, 0, 0, 0, 2, 1}));
        assertEquals(new Mismatch("", "does not begin with a schema id"), client.decode(new byte[] {1, 0, 0, 0, 1}));
        assertEquals(Decoded.class, client.decode(new byte[] {0, 0, 0, 0, 1, 2}).getClass());
    }

    /// An old version wrote the magic number 0. For compaction that is another key.
    @Test
    void aRecordWithAnotherKeyIsDeletedWithTheNextChange() {
        String old = "{\"subject\":\"a\",\"version\":1,\"magic\":0,\"keytype\":\"SCHEMA\"}";
        client.append(new TopicRecord(old, "{\"subject\":\"a\",\"version\":1,\"id\":7,\"schema\":\"\\\"int\\\"\"}"));
        var deleted = client.send("DELETE", "/subjects/a/versions/1", "");
        assertEquals(new TopicRecord(old, null), deleted.records().getFirst());
        assertEquals(2, deleted.records().size());
        assertEquals("[1]", client.get("/subjects/a/versions?deleted=true"));
        assertEquals(
                List.of(
                        RecordCodec.encode(new RegistryRecord.HighestId(".", 7)),
                        RecordCodec.encode(new RegistryRecord.SchemaChange("a", 1, null))),
                client.send("DELETE", "/subjects/a/versions/1?permanent=true", "")
                        .records());
        assertEquals("[]", client.get("/subjects?deleted=true"));
    }

    @Test
    void aRecordThatWouldGiveAnIdToAnotherSchemaHasNoEffect() {
        client.register("a", "\"int\"");
        String problem = client.registry.apply(new TopicRecord(
                "{\"keytype\":\"SCHEMA\",\"subject\":\"b\",\"version\":1,\"magic\":1}",
                "{\"subject\":\"b\",\"version\":1,\"id\":1,\"schema\":\"\\\"long\\\"\"}"));
        assertEquals("version 1 of the subject 'b' has the id 1 of another schema", problem);
        assertEquals("[\"a\"]", client.get("/subjects"));
    }

    @Test
    void theTypesAndTheClusterAreKnown() {
        assertEquals("[\"AVRO\",\"PROTOBUF\",\"JSON\"]", client.get("/schemas/types"));
        assertTrue(client.get("/v1/metadata/id").contains("\"kafka-cluster\":\"cluster\""));
        assertEquals("{}", client.get("/"));
    }
}
