package io.millrace.broker.admin;

import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.owner.OwnedObject;
import org.apache.kafka.common.protocol.Errors;

/// The resource whose ACLs hold for an object, and the operations that describe and alter the object.
public record OwnerRights(ResourceType type, String name, Operation describe, Operation alter) {

    public static OwnerRights of(OwnedObject object) {
        var name = object.name();
        return switch (object.kind()) {
            case TOPIC -> new OwnerRights(ResourceType.TOPIC, name, Operation.DESCRIBE, Operation.ALTER_CONFIGS);
            case QUEUE -> new OwnerRights(ResourceType.GROUP, name, Operation.DESCRIBE, Operation.ALTER_CONFIGS);
            case SUBJECT ->
                new OwnerRights(
                        ResourceType.TOPIC, OwnedObject.topicOfSubject(name), Operation.DESCRIBE, Operation.ALTER);
            case USER, ACL ->
                new OwnerRights(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME, Operation.DESCRIBE, Operation.ALTER);
            case QUOTA ->
                new OwnerRights(
                        ResourceType.CLUSTER,
                        ResourceType.CLUSTER_NAME,
                        Operation.DESCRIBE_CONFIGS,
                        Operation.ALTER_CONFIGS);
        };
    }

    /// The error for a client that lacks one of these permissions.
    public Errors refusal() {
        return switch (type) {
            case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
            default -> Errors.CLUSTER_AUTHORIZATION_FAILED;
        };
    }
}
