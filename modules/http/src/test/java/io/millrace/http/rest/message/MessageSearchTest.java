package io.millrace.http.rest.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.client.KafkaSession;
import io.millrace.client.read.TopicInMemory;
import io.millrace.http.rest.message.MessageSearch.Order;
import io.millrace.registry.Decoding;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MessageSearchTest {

    private static MessageFilter text(String text) {
        return new MessageFilter(text, "", "", "", Long.MIN_VALUE, Long.MAX_VALUE, null);
    }

    private static MessageDecoding withoutSchemas(KafkaSession kafka) {
        return new MessageDecoding(
                (_, _, _, messages) -> Collections.nCopies(messages.size(), Optional.empty()),
                kafka,
                Decoding.SCHEMA,
                Decoding.SCHEMA);
    }

    @Test
    void aFoundMessageDoesNotKeepThoseAroundItInMemory() throws Exception {
        var topic = new TopicInMemory().with("x".repeat(100_000), "late", "x".repeat(100_000));
        var search = new MessageSearch(
                withoutSchemas(topic), TopicInMemory.NAME, Order.NEWEST, text("late"), Map.of(0, 0L), Map.of(0, 3L));
        var value = Objects.requireNonNull(search.run(10).messages().getFirst().value());
        assertEquals(0, value.arrayOffset());
        assertEquals("late".length(), value.array().length);
    }

    @Test
    void aPartitionThatLosesItsLeaderIsLeftForTheNextSearch() throws Exception {
        var topic = new TopicInMemory().with("a0", "a1").with("b0").withSilentNode(0);
        var search = new MessageSearch(
                withoutSchemas(topic),
                TopicInMemory.NAME,
                Order.NEWEST,
                text(""),
                Map.of(0, 0L, 1, 0L),
                Map.of(0, 2L, 1, 1L));
        var result = search.run(10);
        assertEquals(1, result.messages().size());
        assertEquals(Set.of(0), result.missing());
        assertEquals(Map.of(0, 2L, 1, 0L), result.next());
        assertFalse(result.isComplete());
    }
}
