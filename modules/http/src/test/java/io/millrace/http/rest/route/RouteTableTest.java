package io.millrace.http.rest.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RouteTableTest {

    private final RouteTable routes = new RouteTable();

    RouteTableTest() {
        Route none = _ -> RestResponse.json(200, out -> out.startObject().endObject());
        routes.add("GET", "groups/{group}", Set.of(), none);
        routes.add("DELETE", "groups/{group}", Set.of(), none);
        routes.add("GET", "groups/{group}/offsets", Set.of(), none);
    }

    @Test
    void aNameMayHaveAnyCharacters() throws Problem {
        for (var name : Map.of("a%2Fb", "a/b", "a+b", "a+b", "a%20%C3%A4", "a ä", "%2525", "%25")
                .entrySet()) {
            var match = routes.find("GET", "groups/" + name.getKey());
            assertEquals(Map.of("group", name.getValue()), match.parameters());
            assertEquals("groups/{group}", match.entry().path());
        }
    }

    @Test
    void otherRequestsAreRefused() {
        assertEquals(
                405,
                assertThrows(Problem.class, () -> routes.find("POST", "groups/a"))
                        .status());
        assertEquals(
                404,
                assertThrows(Problem.class, () -> routes.find("GET", "groups")).status());
        assertEquals(
                404,
                assertThrows(Problem.class, () -> routes.find("GET", "groups/a/"))
                        .status());
        assertEquals(
                400,
                assertThrows(Problem.class, () -> routes.find("GET", "groups/%zz"))
                        .status());
    }
}
