package io.millrace.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.client.Failure;
import io.millrace.client.Subject;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.util.Optional;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class MissingRightsTest {

    /// The cluster refuses an id to a producer that may not write to any topic.
    @Test
    void aProducerWithoutAnIdNeedsTheRightToWrite() {
        var refusal = new ClusterAuthorizationException("Cluster authorization failed.");
        assertEquals(
                "an administrator grants the permission with: millrace acl allow billing write topic greetings",
                new MissingRights(Operation.WRITE, "greetings").hint(refusal, "billing"));
        assertNull(new MissingRights(Operation.READ, "greetings").hint(refusal, "billing"));
    }

    @Test
    void theHintNamesWhatWasRefused() {
        assertHintEndsWith("ann describe topic orders", Errors.TOPIC_AUTHORIZATION_FAILED, Subject.topic("orders"));
        assertHintEndsWith("ann describe group 'a: b'", Errors.GROUP_AUTHORIZATION_FAILED, Subject.group("a: b"));
        assertHintEndsWith(
                "ann describe group mail", Errors.GROUP_AUTHORIZATION_FAILED, Subject.groupInTopic("mail", "jobs"));
        assertHintEndsWith(
                "ann describe topic jobs", Errors.TOPIC_AUTHORIZATION_FAILED, Subject.groupInTopic("mail", "jobs"));
    }

    private static void assertHintEndsWith(String right, Errors code, Subject subject) {
        var refusal = Failure.Refused.of(code, Optional.empty(), subject);
        assertEquals(
                "an administrator grants the permission with: millrace acl allow " + right,
                MissingRights.DESCRIBE.hint(refusal, "ann"));
    }

    @Test
    void aTenantIsNotAdvisedToAskForRightsOutsideOfItsPrefix() {
        var right = new MissingRight("User:acme-app", Operation.CREATE, ResourceType.TOPIC, "orders");
        var refusal = new TopicAuthorizationException(right.messageForTenant("acme."));
        assertNull(new MissingRights(Operation.DESCRIBE, "TOPIC").hint(refusal, "acme-app"));
    }
}
