package io.millrace.client.plan;

import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import org.apache.kafka.common.resource.Resource;

/// An operation on a resource that the ACLs must allow.
///
/// @param orOnCluster whether the same operation on the cluster is enough
public record Permission(Operation operation, ResourceType type, String name, boolean orOnCluster) {

    public Permission(Operation operation, ResourceType type, String name) {
        this(operation, type, name, false);
    }

    public static Permission onTopic(Operation operation, String topic) {
        return new Permission(operation, ResourceType.TOPIC, topic);
    }

    public static Permission onGroup(Operation operation, String group) {
        return new Permission(operation, ResourceType.GROUP, group);
    }

    public static Permission onCluster(Operation operation) {
        return new Permission(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }
}
