package io.millrace.link.bridge.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.link.bridge.message.AmqpMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Which messages are published together.
class PublishWindowTest {

    private static final Outcome STORED = new Outcome.Stored();

    private final PublishWindow window = new PublishWindow();

    @Test
    void aKeyThatWasNeverAcceptedGoesFirst() {
        assertEquals(2, window.size(withKeys("a", "a", "b", "a")));
        window.onOutcomes(withKeys("a"), List.of(STORED));
        assertEquals(3, window.size(withKeys("b", "a", "b", "c")));
    }

    @Test
    void onlyOneMessageIsRepeatedWhileAQueueIsFull() {
        window.onOutcomes(withKeys("a", "a"), List.of(new Outcome.Unconfirmed("full"), STORED));
        assertEquals(1, window.size(withKeys("a", "a")));
        window.onOutcomes(withKeys("a"), List.of(STORED));
        assertEquals(2, window.size(withKeys("a", "a")));
    }

    @Test
    void keysThatAreIdsGoTogetherUntilOneIsRefused() {
        for (int i = 0; i < 2_000; i++) window.onOutcomes(withKeys("id" + i), List.of(STORED));
        assertEquals(2, window.size(withKeys("a", "b")));
        window.onOutcomes(withKeys("c"), List.of(new Outcome.Refused("forbidden")));
        assertEquals(1, window.size(withKeys("a", "b")));
    }

    private static List<AmqpMessage> withKeys(String... keys) {
        return Stream.of(keys)
                .map(key -> new AmqpMessage(key, Map.of(), Map.of(), ByteBuffer.allocate(0)))
                .toList();
    }
}
