package io.millrace.registry.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"b\":1,\"a\":[true,false,null,\"x/y \\\" ü\"]}",
                "[1.50,12345678901234567890,-0.1]",
                "\"text\"",
                "{}"
            })
    void aDocumentIsPrintedAsItWasRead(String document) {
        assertEquals(document, Json.print(Json.parse(document)));
    }

    @Test
    void membersAreSortedAtAllLevels() {
        assertEquals(
                "{\"a\":[{\"c\":1,\"d\":2}],\"b\":1}",
                Json.print(Json.sorted(Json.parse("{\"b\":1, \"a\":[{\"d\":2, \"c\":1}]}"))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "{\"a\":}", "[1,2", "{} {}", "nothing", "1e99999999", "1e-99999999"})
    void whatIsNoUsableDocumentIsRefused(String text) {
        assertThrows(IllegalArgumentException.class, () -> Json.parse(text));
    }

    @Test
    void aDocumentThatIsNestedTooDeeplyIsRefused() {
        String deepest = "[".repeat(Json.MAX_DEPTH) + "]".repeat(Json.MAX_DEPTH);
        assertEquals(deepest, Json.print(Json.parse(deepest)));
        assertThrows(IllegalArgumentException.class, () -> Json.parse("[" + deepest + "]"));
        assertThrows(IllegalArgumentException.class, () -> Json.parse("[".repeat(10_000_000)));
    }

    @Test
    void aMemberOfAnotherTypeIsNamed() {
        var object = Json.parseObject("{\"id\":\"7\"}");
        var error = assertThrows(IllegalArgumentException.class, () -> object.integer("id"));
        assertEquals("\"id\" is not a whole number of 32 bits", error.getMessage());
    }
}
