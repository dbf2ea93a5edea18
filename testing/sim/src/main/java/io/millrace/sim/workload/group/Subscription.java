package io.millrace.sim.workload.group;

import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.jspecify.annotations.Nullable;

/// The subscription that a member of a KIP-848 group sends to the coordinator.
///
/// @param topic    the topic to read
/// @param pattern  a regular expression that matches the topic, and perhaps others; null to subscribe by name
/// @param assignor the server-side assignor; null for the default
/// @param version  the ConsumerGroupHeartbeat API version
record Subscription(
        String topic, @Nullable String pattern, @Nullable String assignor, int version) {

    private static final List<String> ASSIGNORS = List.of("uniform", "range");

    /// @param isStatic whether it is for a static member
    static Subscription random(String topic, boolean isStatic, SplittableRandom random) {
        int version = isStatic || random.nextInt(8) > 0 ? 1 : 0;
        var pattern = switch (random.nextInt(6)) {
            case 0 -> topic.substring(0, topic.length() - 1) + "[a-z0-9]";
            case 1 -> ".*[a-z].*";
            default -> null;
        };
        var assignor = random.nextInt(3) == 0 ? ASSIGNORS.get(random.nextInt(ASSIGNORS.size())) : null;
        return new Subscription(topic, version == 0 ? null : pattern, assignor, version);
    }

    /// Whether the coordinator generates the member ids.
    boolean hasServerGeneratedIds() {
        return version == 0;
    }

    void addTo(ConsumerGroupHeartbeatRequestData request) {
        request.setServerAssignor(assignor)
                .setSubscribedTopicNames(pattern == null ? List.of(topic) : List.of())
                .setSubscribedTopicRegex(pattern);
    }
}
