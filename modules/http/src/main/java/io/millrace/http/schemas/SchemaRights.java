package io.millrace.http.schemas;

import io.millrace.client.KafkaSession;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.registry.rest.RegistryAccess;
import io.millrace.registry.state.SubjectName;

/// What a client may do with schemas, by the ACLs for topics: the subjects `orders-key` and `orders-value` belong to
/// the topic `orders`, and any other subject counts as a topic with its name. Contexts, and the settings of all
/// subjects, belong to the cluster.
///
/// @param client who asks, and from where
record SchemaRights(AccessRules rules, KafkaSession session, Client client) implements RegistryAccess {

    static RegistryAccess of(AccessPolicy policy, KafkaSession session) throws InterruptedException {
        var rules = policy.rules(session.image());
        if (rules == null) return RegistryAccess.UNLIMITED;
        return new SchemaRights(
                rules, session, new Client(session.user(), session.address().getHostAddress(), session.userGroups()));
    }

    @Override
    public boolean allows(Action action, String subject) {
        String name = SubjectName.parse(subject).name();
        if (name.isEmpty()) {
            return action == Action.READ || isAllowed(Operation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
        }
        var operation = switch (action) {
            case READ -> Operation.DESCRIBE;
            case REGISTER -> Operation.WRITE;
            case CHANGE -> Operation.ALTER;
        };
        return isAllowed(operation, ResourceType.TOPIC, topicOf(name));
    }

    @Override
    public boolean deniesReading(String subject) {
        var topic = topicOf(SubjectName.parse(subject).name());
        return decide(Operation.DESCRIBE, ResourceType.TOPIC, topic).isDenial();
    }

    boolean mayWrite(String topic) {
        return isAllowed(Operation.WRITE, ResourceType.TOPIC, topic);
    }

    private boolean isAllowed(Operation operation, ResourceType type, String name) {
        return decide(operation, type, name).isAllowed();
    }

    private AccessDecision decide(Operation operation, ResourceType type, String name) {
        return rules.decide(session.image().accessControl().acls(), client, operation, type, name);
    }

    /// The topic that a subject without its context belongs to.
    static String topicOf(String subject) {
        for (var suffix : new String[] {"-key", "-value"}) {
            if (subject.endsWith(suffix) && subject.length() > suffix.length()) {
                return subject.substring(0, subject.length() - suffix.length());
            }
        }
        return subject;
    }
}
