package io.millrace.http.schemas;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.registry.rest.RegistryAccess.Action;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class SchemaRightsTest {

    private static final AccessRules RULES = new AccessRules(Set.of("User:admin"), false);

    private final SchemasInMemory cluster = new SchemasInMemory();

    private void allow(String user, Operation operation, ResourceType type, String name) {
        var acl = new Acl(ResourcePattern.of(type, name), "User:" + user, Acl.ANY_HOST, operation, Permission.ALLOW);
        cluster.change(new AclAdded(new Uuid(user.hashCode(), name.hashCode()), acl));
    }

    private List<Action> allowed(String user, String subject) {
        var rights = new SchemaRights(RULES, cluster, new Client("User:" + user, "127.0.0.1"));
        return Stream.of(Action.values())
                .filter(action -> rights.allows(action, subject))
                .toList();
    }

    @Test
    void theSubjectsOfKeysAndValuesBelongToTheirTopic() {
        assertEquals("orders", SchemaRights.topicOf("orders-value"));
        assertEquals("orders", SchemaRights.topicOf("orders-key"));
        assertEquals("com.acme.Order", SchemaRights.topicOf("com.acme.Order"));
        assertEquals("-value", SchemaRights.topicOf("-value"));
    }

    @Test
    void theRightsForATopicAreThoseForItsSchemas() {
        allow("reader", Operation.READ, ResourceType.TOPIC, "orders");
        allow("writer", Operation.WRITE, ResourceType.TOPIC, "orders");
        allow("owner", Operation.ALL, ResourceType.TOPIC, "orders");
        assertEquals(List.of(Action.READ), allowed("reader", "orders-value"));
        assertEquals(List.of(Action.READ, Action.REGISTER), allowed("writer", "orders-key"));
        assertEquals(List.of(Action.values()), allowed("owner", ":.context:orders-value"));
        assertEquals(List.of(), allowed("owner", "others-value"));
        assertEquals(List.of(Action.values()), allowed("admin", "others-value"));
    }

    @Test
    void whatConcernsAllSubjectsNeedsARightForTheCluster() {
        allow("owner", Operation.ALL, ResourceType.TOPIC, "orders");
        allow("operator", Operation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
        for (var scope : List.of("", ":.context:")) {
            assertEquals(List.of(Action.READ), allowed("owner", scope));
            assertEquals(List.of(Action.values()), allowed("operator", scope));
        }
    }
}
