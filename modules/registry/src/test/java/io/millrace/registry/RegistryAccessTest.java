package io.millrace.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.registry.rest.RegistryAccess;
import io.millrace.registry.rest.RegistryAccess.Action;
import io.millrace.registry.schema.ParseResult;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a client without all rights gets.
class RegistryAccessTest {

    private final RegistryClient client = new RegistryClient();

    @BeforeEach
    void registerSchemas() {
        client.register("mine", "\"int\"");
        client.register("shared", "\"long\"");
        client.register("secret", "\"string\"");
        client.register("secret-too", "\"int\"");
        var allowed =
                Map.of("mine", Set.of(Action.values()), "shared", Set.of(Action.READ), "", Set.<Action>of(Action.READ));
        client.access =
                (action, subject) -> allowed.getOrDefault(subject, Set.of()).contains(action);
    }

    @Test
    void listsHaveOnlyWhatTheClientMayRead() {
        assertEquals("[\"mine\",\"shared\"]", client.get("/subjects"));
        assertEquals(
                "[{\"subject\":\"mine\",\"version\":1,\"id\":1,\"schemaType\":\"AVRO\",\"schema\":\"\\\"int\\\"\"}]",
                client.get("/schemas?limit=1"));
        assertEquals("[\"mine\"]", client.get("/schemas/ids/1/subjects"));
    }

    @Test
    void contextsAreListedIfTheClientMayReadASubjectOfThem() {
        client.access = RegistryAccess.UNLIMITED;
        client.register(":.open:a", "\"int\"");
        client.register(":.open:b", "\"int\"");
        client.register(":.closed:a", "\"int\"");
        assertEquals("[\".\",\".closed\",\".open\"]", client.get("/contexts"));
        client.access = (action, subject) -> action == Action.READ && subject.equals(":.open:b");
        assertEquals("[\".\",\".open\"]", client.get("/contexts"));
    }

    @Test
    void aSchemaCanBeReadByItsIdIfAnyOfItsSubjectsCan() {
        assertEquals(0, client.errorCode("GET", "/schemas/ids/1", ""));
        assertEquals(0, client.errorCode("GET", "/schemas/ids/1?subject=secret-too", ""));
        assertEquals(40301, client.errorCode("GET", "/schemas/ids/3", ""));
        assertEquals(40301, client.errorCode("GET", "/schemas/ids/3/schema", ""));
    }

    @Test
    void recordsAreDecodedOnlyWithSchemasThatTheClientMayRead() {
        assertInstanceOf(ParseResult.Parsed.class, client.registry.schemaForReader(1, client.access));
        assertInstanceOf(ParseResult.Invalid.class, client.registry.schemaForReader(3, client.access));
    }

    @Test
    void eachKindOfRequestNeedsItsRight() {
        String schema = RegistryClient.request("\"long\"");
        assertEquals(0, client.errorCode("POST", "/subjects/shared", schema));
        assertEquals(40301, client.errorCode("POST", "/subjects/shared/versions", schema));
        assertEquals(40301, client.errorCode("DELETE", "/subjects/shared", ""));
        assertEquals(40301, client.errorCode("PUT", "/config/shared", "{\"compatibility\":\"NONE\"}"));
        assertEquals(40301, client.errorCode("POST", "/subjects/secret", schema));
        assertEquals(40301, client.errorCode("GET", "/subjects/secret/versions", ""));
        assertEquals(40301, client.errorCode("PUT", "/config", "{\"compatibility\":\"NONE\"}"));
        assertEquals(40301, client.errorCode("DELETE", "/contexts/other", ""));
        assertEquals(0, client.errorCode("GET", "/config", ""));
        assertEquals(0, client.errorCode("PUT", "/config/mine", "{\"compatibility\":\"NONE\"}"));
    }

    @Test
    void importingTakesTheRightToChangeEverything() {
        assertEquals(40301, client.errorCode("PUT", "/mode/mine?force=true", "{\"mode\":\"IMPORT\"}"));
        assertEquals(0, client.errorCode("PUT", "/mode/mine", "{\"mode\":\"READONLY\"}"));
    }

    @Test
    void anAliasDoesNotLeadAroundRights() {
        var alias = "{\"alias\":\"secret\"}";
        assertEquals(40301, client.errorCode("PUT", "/config/mine", alias));
        var limited = client.access;
        client.access = RegistryAccess.UNLIMITED;
        assertEquals(0, client.errorCode("PUT", "/config/mine", alias));
        client.access = limited;
        assertEquals(40301, client.errorCode("GET", "/subjects/mine/versions/1", ""));
    }

    @Test
    void aSchemaMayNotReferToWhatTheClientMayNotRead() {
        String schema = RegistryClient.requestWithReference("AVRO", "\"int\"", "name", "secret");
        assertEquals(40301, client.errorCode("POST", "/subjects/mine/versions", schema));
        client.access = RegistryAccess.UNLIMITED;
        assertEquals(0, client.errorCode("POST", "/subjects/mine/versions", schema));
    }

    @Test
    void referencesAreResolvedOnlyWhileTheClientMayReadAllOfThem() {
        client.access = RegistryAccess.UNLIMITED;
        client.register("inner", "{\"type\":\"enum\",\"name\":\"Inner\",\"symbols\":[\"HIDDEN\"]}");
        var record = "{\"type\":\"record\",\"name\":\"%s\",\"fields\":[{\"name\":\"a\",\"type\":\"%s\"}]}";
        var middle = RegistryClient.requestWithReference("AVRO", record.formatted("Middle", "Inner"), "Inner", "inner");
        var outer =
                RegistryClient.requestWithReference("AVRO", record.formatted("Outer", "Middle"), "Middle", "middle");
        assertEquals(0, client.errorCode("POST", "/subjects/middle/versions", middle));
        int id = RegistryClient.number(client.send("POST", "/subjects/outer/versions", outer), "id");
        assertTrue(client.get("/schemas/ids/" + id + "?format=resolved").contains("HIDDEN"));

        client.access = (_, subject) -> !subject.equals("inner");
        assertEquals(0, client.errorCode("GET", "/subjects/outer/versions/1", ""));
        for (var path : List.of("/subjects/outer/versions/1", "/schemas/ids/" + id, "/schemas/ids/" + id + "/schema"))
            assertEquals(40301, client.errorCode("GET", path + "?format=resolved", ""), path);
        assertEquals(40301, client.errorCode("POST", "/subjects/other/versions", outer));
        assertEquals(
                40301,
                client.errorCode("POST", "/compatibility/subjects/outer/versions", RegistryClient.request("\"int\"")));
        assertInstanceOf(ParseResult.Invalid.class, client.registry.schemaForReader(id, client.access));
    }

    @Test
    void aRefusedRegistrationDoesNotShowWhatEarlierVersionsReferTo() {
        var limited = client.access;
        client.access = RegistryAccess.UNLIMITED;
        client.register("inner", "{\"type\":\"enum\",\"name\":\"Inner\",\"symbols\":[\"HIDDEN\"]}");
        var record = "{\"type\":\"record\",\"name\":\"Outer\",\"fields\":[{\"name\":\"a\",\"type\":%s}]}";
        var first = RegistryClient.requestWithReference("AVRO", record.formatted("\"Inner\""), "Inner", "inner");
        assertEquals(0, client.errorCode("POST", "/subjects/outer/versions", first));
        var probe =
                RegistryClient.request(record.formatted("{\"type\":\"enum\",\"name\":\"Inner\",\"symbols\":[\"A\"]}"));
        var refusal = client.send("POST", "/subjects/outer/versions", probe).toString();
        assertTrue(refusal.contains("HIDDEN"), refusal);

        client.access = (action, subject) -> subject.equals("outer") || limited.allows(action, subject);
        assertEquals(409, client.errorCode("POST", "/subjects/outer/versions", probe));
        refusal = client.send("POST", "/subjects/outer/versions", probe).toString();
        assertFalse(refusal.contains("HIDDEN"), refusal);
    }
}
