package io.millrace.client;

import io.millrace.model.access.ResourceType;
import java.util.Map;
import java.util.Optional;

/// What a refused request was about.
///
/// @param description begins the error message, such as `topic orders`; empty if the reason needs no introduction
/// @param resources   the names of the topic, group or transactional id, by their type
public record Subject(String description, Map<ResourceType, String> resources) {

    /// For a reason that says by itself what it is about.
    public static final Subject NONE = of("");

    /// Something that ACLs do not name, such as `the metadata quorum`.
    public static Subject of(String description) {
        return new Subject(description, Map.of());
    }

    public static Subject topic(String topic) {
        return new Subject("topic " + topic, Map.of(ResourceType.TOPIC, topic));
    }

    public static Subject partition(String topic, int partition) {
        return new Subject("partition %d of %s".formatted(partition, topic), Map.of(ResourceType.TOPIC, topic));
    }

    public static Subject group(String group) {
        return new Subject("group " + group, Map.of(ResourceType.GROUP, group));
    }

    /// The offsets of a group in a topic. The user may lack a permission on either.
    public static Subject groupInTopic(String group, String topic) {
        return new Subject(
                "group %s in topic %s".formatted(group, topic),
                Map.of(ResourceType.GROUP, group, ResourceType.TOPIC, topic));
    }

    public static Subject transactionalId(String id) {
        return new Subject("transactional id " + id, Map.of(ResourceType.TRANSACTIONAL_ID, id));
    }

    /// The name of the resource of this type; empty if the request was about no such resource.
    public Optional<String> name(ResourceType type) {
        return Optional.ofNullable(resources.get(type));
    }
}
