package io.millrace.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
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
    void aTenantIsNotAdvisedToAskForRightsOutsideOfItsPrefix() {
        var right = new MissingRight("User:acme-app", Operation.CREATE, ResourceType.TOPIC, "orders");
        var refusal = new TopicAuthorizationException(right.messageForTenant("acme."));
        assertNull(new MissingRights(Operation.DESCRIBE, "TOPIC").hint(refusal, "acme-app"));
    }
}
