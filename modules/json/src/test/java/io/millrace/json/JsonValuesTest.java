package io.millrace.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonValuesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"b\":1,\"a\":[true,false,null,\"x/y \\\" ü\"]}",
                "[1.50,12345678901234567890,-0.1]",
                "\"text\"",
                "{}"
            })
    void aDocumentIsPrintedAsItWasRead(String document) {
        assertEquals(document, JsonValues.print(JsonValues.parse(document)));
    }

    @Test
    void membersAreSortedAtAllLevels() {
        assertEquals(
                "{\"a\":[{\"c\":1,\"d\":2}],\"b\":1}",
                JsonValues.print(JsonValues.sorted(JsonValues.parse("{\"b\":1, \"a\":[{\"d\":2, \"c\":1}]}"))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "{\"a\":}", "[1,2", "{} {}", "nothing", "1e99999999", "1e-99999999"})
    void whatIsNoUsableDocumentIsRefused(String text) {
        assertThrows(IllegalArgumentException.class, () -> JsonValues.parse(text));
    }

    @Test
    void aDocumentThatIsNestedTooDeeplyIsRefused() {
        String deepest = "[".repeat(JsonValues.MAX_DEPTH) + "]".repeat(JsonValues.MAX_DEPTH);
        assertEquals(deepest, JsonValues.print(JsonValues.parse(deepest)));
        assertThrows(IllegalArgumentException.class, () -> JsonValues.parse("[" + deepest + "]"));
        assertThrows(IllegalArgumentException.class, () -> JsonValues.parse("[".repeat(10_000_000)));
    }

    @Test
    void aMemberOfAnotherTypeIsNamed() {
        var object = JsonValues.parseObject("{\"id\":\"7\"}");
        var error = assertThrows(IllegalArgumentException.class, () -> object.integer("id"));
        assertEquals("\"id\" is not a whole number of 32 bits", error.getMessage());
    }
}
