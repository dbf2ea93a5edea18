package io.millrace.metadata.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class TopicPrefixesTest {

    private final TopicPrefixes prefixes = TopicPrefixes.copyOf(List.of("b", "acme.test.", "acme.", "zzzz."));

    @Test
    void theShortestPrefixComesFirst() {
        assertEquals(List.of("acme.", "acme.test."), prefixes.of("acme.test.orders"));
        assertEquals(List.of("acme."), prefixes.of("acme."));
        assertEquals(List.of("b"), prefixes.of("b"));
    }

    @Test
    void otherNamesHaveNone() {
        for (var topic : List.of("", "acme", "acme-orders", "Acme.orders", "a.b"))
            assertEquals(List.of(), prefixes.of(topic), topic);
        assertFalse(prefixes.isEmpty());
        assertTrue(TopicPrefixes.NONE.isEmpty());
    }
}
