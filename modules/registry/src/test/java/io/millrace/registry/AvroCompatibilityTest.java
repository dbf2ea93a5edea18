package io.millrace.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroCompatibilityTest {

    private static final String OPTIONAL = "{\"name\":\"b\",\"type\":\"string\",\"default\":\"\"}";
    private static final String REQUIRED = "{\"name\":\"b\",\"type\":\"string\"}";

    private final RegistryClient client = new RegistryClient();

    /// Each schema has the field `a`, and another one as the letter says: optional, required, or none.
    @ParameterizedTest
    @CsvSource({
        "NONE, N R, 200",
        "BACKWARD, N O, 200",
        "BACKWARD, N R, 409",
        "BACKWARD, R N, 200",
        "BACKWARD, N O R, 200",
        "BACKWARD_TRANSITIVE, N O R, 409",
        "FORWARD, N R, 200",
        "FORWARD, R N, 409",
        "FORWARD, O N, 200",
        "FORWARD, R O N, 200",
        "FORWARD_TRANSITIVE, R O N, 409",
        "FULL, N O, 200",
        "FULL, N R, 409",
        "FULL, R N, 409",
        "FULL, N O R, 200",
        "FULL_TRANSITIVE, N O, 200",
        "FULL_TRANSITIVE, N O R, 409",
    })
    void theLevelDecidesWhichVersionsMustRead(String level, String versions, int status) {
        client.send("PUT", "/config/s", "{\"compatibility\":\"" + level + "\"}");
        var schemas = versions.split(" ", -1);
        for (int i = 0; i < schemas.length - 1; i++) client.register("s", schema(schemas[i]));
        String last = RegistryClient.request(schema(schemas[schemas.length - 1]));

        var check = client.send("POST", "/compatibility/subjects/s/versions", last);
        assertEquals("{\"is_compatible\":" + (status == 200) + "}", check.body());
        assertEquals(status, client.send("POST", "/subjects/s/versions", last).status());
    }

    private static String schema(String kind) {
        String other = kind.equals("N") ? "" : "," + (kind.equals("O") ? OPTIONAL : REQUIRED);
        return "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"a\",\"type\":\"int\"}" + other + "]}";
    }

    @Test
    void theMessageNamesVersionAndField() {
        client.register("s", schema("N"));
        String request = RegistryClient.request(schema("R"));
        String expected = "The new schema cannot read data of version 1: READER_FIELD_MISSING_DEFAULT_VALUE at "
                + "/fields/1: the field 'b' has no default value, and the data does not have it";
        assertTrue(client.send("POST", "/subjects/s/versions", request).body().contains(expected));
        assertEquals(
                "{\"is_compatible\":false,\"messages\":[\"" + expected + "\"]}",
                client.send("POST", "/compatibility/subjects/s/versions/latest?verbose=true", request)
                        .body());
    }

    @Test
    void onlyVersionsOfTheSameGroupHaveToBeCompatible() {
        client.send("PUT", "/config/s", "{\"compatibilityGroup\":\"major\"}");
        assertEquals(200, registerInGroup("1", schema("N")));
        assertEquals(409, registerInGroup("1", schema("R")));
        assertEquals(200, registerInGroup("2", schema("R")));
        assertEquals(409, registerInGroup("1", schema("R").replace("\"int\"", "\"bytes\"")));
    }

    private int registerInGroup(String major, String schema) {
        String metadata = ",\"metadata\":{\"properties\":{\"major\":\"" + major + "\"}}}";
        String request = RegistryClient.request(schema);
        return client.send("POST", "/subjects/s/versions", request.substring(0, request.length() - 1) + metadata)
                .status();
    }
}
