package io.millrace.metadata.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Seeds;
import java.util.Random;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the result for every name with Kafka's own check, including the message.
class TopicNameRulesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ".",
                "..",
                "...",
                "orders",
                "a.b_c-D9",
                "a b",
                "größe",
                "a/b",
                "a\\b",
                "a:b",
                "_",
                "-",
                "a\u0000"
            })
    void namesAreValidatedAsByKafka(String name) {
        assertEquals(kafkas(name), TopicNameRules.validate(name).orElse(""));
    }

    @Test
    void lengthsAreValidatedAsByKafka() {
        assertEquals("", TopicNameRules.validate("a".repeat(249)).orElse(""));
        assertEquals(
                kafkas("a".repeat(250)),
                TopicNameRules.validate("a".repeat(250)).orElse(""));
    }

    @Test
    void randomNamesAreValidatedAsByKafka() {
        long seed = Seeds.any();
        var random = new Random(seed);
        for (int round = 0; round < 5_000; round++) {
            var name = new StringBuilder();
            for (int i = random.nextInt(6); i > 0; i--)
                name.append((char) (random.nextInt(10) == 0 ? random.nextInt(0xd000) : 32 + random.nextInt(96)));
            assertEquals(
                    kafkas(name.toString()),
                    TopicNameRules.validate(name.toString()).orElse(""),
                    () -> "seed " + seed);
        }
    }

    @Test
    void namesCollideIfTheirMetricNamesAreEqual() {
        assertTrue(TopicNameRules.collide("a.b", "a_b"));
        assertTrue(TopicNameRules.collide("a._", "a_."));
        assertFalse(TopicNameRules.collide("a.b", "a.b"));
        assertFalse(TopicNameRules.collide("a.b", "a_c"));
        assertFalse(TopicNameRules.collide("a.b", "a_bc"));
    }

    @Test
    void internalTopicsAreKafkas() {
        assertTrue(TopicNameRules.isInternal(TopicNameRules.CONSUMER_OFFSETS));
        assertTrue(TopicNameRules.isInternal(TopicNameRules.TRANSACTION_STATE));
        assertFalse(TopicNameRules.isInternal("orders"));
    }

    private static String kafkas(String name) {
        try {
            Topic.validate(name);
            return "";
        } catch (InvalidTopicException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
