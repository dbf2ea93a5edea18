package io.millrace.request;

import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;

/// What the sender of a request may do.
public interface Access {

    /// That of other nodes, and of everybody when there is no access control.
    Access UNLIMITED = new Access() {

        @Override
        public boolean allows(Operation operation, ResourceType type, String name) {
            return true;
        }

        @Override
        public boolean allowsForAny(Operation operation, ResourceType type) {
            return true;
        }
    };

    /// Whether the sender may do this with the resource `type`, `name`.
    boolean allows(Operation operation, ResourceType type, String name);

    /// Whether there may be any resource of this type with which the sender may do this.
    boolean allowsForAny(Operation operation, ResourceType type);

    /// Whether the sender may do this with the cluster.
    default boolean allowsInCluster(Operation operation) {
        return allows(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    default boolean allowsForTopic(Operation operation, String topic) {
        return allows(operation, ResourceType.TOPIC, topic);
    }

    default boolean allowsForGroup(Operation operation, String group) {
        return allows(operation, ResourceType.GROUP, group);
    }

    default boolean allowsForTransactionalId(Operation operation, String id) {
        return allows(operation, ResourceType.TRANSACTIONAL_ID, id);
    }
}
