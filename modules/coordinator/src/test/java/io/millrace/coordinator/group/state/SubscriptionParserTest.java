package io.millrace.coordinator.group.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.coordinator.group.GroupStateMachineHost;
import io.millrace.model.Seeds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SubscriptionParserTest {

    @Test
    void topicsOfAllMembersAreRead() {
        assertEquals(
                Set.of("a", "orders"),
                SubscriptionParser.parseTopics(List.of(says("a", "orders"), says("orders"), says())));
        assertEquals(Set.of(), SubscriptionParser.parseTopics(List.of()));
    }

    @Test
    void unreadableBytesHaveNoTopics() {
        assertNull(SubscriptionParser.parseTopics(List.of(says("a"), OpaqueBytes.EMPTY)));
        assertNull(SubscriptionParser.parseTopics(List.of(GroupStateMachineHost.bytes("says range"))));
    }

    @Test
    void anyBytesAreParsedWithoutAnError() {
        long seed = Seeds.any();
        var random = new Random(seed);
        for (int i = 0; i < 20_000; i++) {
            var bytes = random.nextBoolean()
                    ? new byte[random.nextInt(40)]
                    : says("orders", "b").bytes().clone();
            for (int j = random.nextInt(6); j > 0 && bytes.length > 0; j--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            try {
                SubscriptionParser.parseTopics(List.of(OpaqueBytes.of(bytes)));
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ", round " + i, e);
            }
        }
    }

    private static OpaqueBytes says(String... topics) {
        var buffer = ByteBuffer.allocate(200).putShort((short) 3).putInt(topics.length);
        for (var topic : topics) {
            var name = topic.getBytes(StandardCharsets.UTF_8);
            buffer.putShort((short) name.length).put(name);
        }
        buffer.putInt(-1);
        var bytes = new byte[buffer.position()];
        buffer.flip().get(bytes);
        return OpaqueBytes.of(bytes);
    }
}
