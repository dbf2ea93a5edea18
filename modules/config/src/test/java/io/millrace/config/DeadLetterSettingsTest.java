package io.millrace.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DeadLetterSettingsTest {

    private static String topicOf(String group) {
        return DeadLetterSettings.topicOf(group, null, ConfigValues.EMPTY).orElseThrow();
    }

    @Test
    void everyGroupHasATopicUnlessItIsTurnedOff() {
        assertEquals("dlq.billing", topicOf("billing"));
        assertEquals(Optional.of("dlq.all"), DeadLetterSettings.topicOf("billing", "dlq.all", ConfigValues.EMPTY));
        assertEquals(Optional.empty(), DeadLetterSettings.topicOf("billing", "", ConfigValues.EMPTY));
        var server = ConfigValues.of(Map.of("errors.deadletterqueue.topic.name.prefix", "dead-"));
        assertEquals(Optional.of("dead-billing"), DeadLetterSettings.topicOf("billing", null, server));
    }

    @Test
    void aTopicThatCannotBeUsedIsRefused() {
        var server = ConfigValues.EMPTY;
        assertEquals(Optional.empty(), DeadLetterSettings.refusal("dlq.all", null, server));
        assertEquals(
                Optional.of("the name failed does not begin with 'dlq.'"),
                DeadLetterSettings.refusal("failed", null, server));
        assertEquals(
                Optional.of("topic dlq.all needs the setting errors.deadletterqueue.group.enable=true"),
                DeadLetterSettings.refusal("dlq.all", ConfigValues.EMPTY, server));
        var enabled = ConfigValues.of(Map.of("errors.deadletterqueue.group.enable", "true"));
        assertEquals(Optional.empty(), DeadLetterSettings.refusal("dlq.all", enabled, server));
    }

    @Test
    void anyNameOfAGroupGivesAValidTopicOfItsOwn() {
        assertTrue(topicOf("a b").matches("dlq\\.a_b-[0-9a-f]+"), topicOf("a b"));
        assertNotEquals(topicOf("a b"), topicOf("a/b"));
        assertEquals(249, topicOf("x".repeat(300)).length());
        assertNotEquals(topicOf("x".repeat(300)), topicOf("x".repeat(301)));
    }
}
