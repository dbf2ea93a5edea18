package io.millrace.client.topic;

import io.millrace.client.ClientException;
import io.millrace.client.config.TypedSettings;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// What a user wants a topic to be. A null number leaves the default, or the present state.
///
/// @param replicas of each partition
/// @param config   settings of the topic itself; null resets a setting to its default
public record TopicSpec(
        String name,
        @Nullable Integer partitions,
        @Nullable Integer replicas,
        Map<String, ? extends @Nullable String> config) {

    /// The same topic with plain numbers for the times and sizes that a user has typed with units.
    public TopicSpec withPlainNumbers() throws ClientException {
        return new TopicSpec(
                name, partitions, replicas, TypedSettings.toPlain(ConfigResource.Type.TOPIC, name, config));
    }
}
