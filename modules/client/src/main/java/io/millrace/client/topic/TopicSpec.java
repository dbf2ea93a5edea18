package io.millrace.client.topic;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a user wants a topic to be. A null number leaves the default, or the present state.
///
/// @param replicas of each partition
/// @param config   settings of the topic itself; null resets a setting to its default
public record TopicSpec(
        String name,
        @Nullable Integer partitions,
        @Nullable Integer replicas,
        Map<String, ? extends @Nullable String> config) {}
