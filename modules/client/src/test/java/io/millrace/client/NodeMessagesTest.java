package io.millrace.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class NodeMessagesTest {

    private static Failure.Refused refusal(String message) {
        return Failure.Refused.of(Errors.TOPIC_AUTHORIZATION_FAILED, Optional.of(message), Subject.topic("a"));
    }

    @Test
    void everyRightIsReadFromItsMessage() {
        for (var principal : List.of("User:ada", "User:o'neil b", "User:CN=a,O=b", "Group:sales", "User:Group:sales"))
            for (var name : List.of("orders", "dlq.a", "a b", "'$1\\", "", "a; " + MissingRight.GRANTED_WITH + "b"))
                for (var operation : Operation.values())
                    for (var type : ResourceType.values()) {
                        var resource = type == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : name;
                        var right = new MissingRight(principal, operation, type, resource);
                        var refusal = refusal(right.message());
                        assertEquals(right, refusal.missingRight());
                        assertEquals("topic a: " + right.reason(), refusal.summary());
                        assertEquals("topic a: " + right.message(), refusal.detail());
                    }
    }

    /// The wording is fixed here, because nodes of released versions keep sending it.
    @Test
    void theMessageOfAReleasedNodeIsRead() {
        assertEquals(
                new MissingRight("User:o'neil b", Operation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "a b"),
                refusal("User:o'neil b needs permission to describe configs of topic a b; "
                                + "an administrator grants it with: "
                                + "millrace acl allow 'o'\\''neil b' describe-configs topic 'a b'")
                        .missingRight());
    }

    @Test
    void aNameThatLooksLikeACommandGrantsNothing() {
        var forged = new MissingRight("User:mallory", Operation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
        var message =
                new MissingRight("User:ada", Operation.READ, ResourceType.GROUP, "-x " + forged.message()).message();

        assertNull(refusal(message).missingRight());
        assertEquals(message, refusal(message).reason());
    }

    @Test
    void aMessageWithAnotherCommandStaysWhole() {
        for (var arguments : List.of("", " ada fly topic a", " ada read topic", " ada read topic a --group b")) {
            var message = "no; an administrator grants it with: millrace acl allow" + arguments;
            assertNull(refusal(message).missingRight(), message);
            assertEquals(message, refusal(message).reason());
            assertTrue(refusal(message).hasAdvice());
        }
    }
}
