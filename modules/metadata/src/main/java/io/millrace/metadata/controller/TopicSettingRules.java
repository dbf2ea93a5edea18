package io.millrace.metadata.controller;

import io.millrace.config.ConfigValues;
import io.millrace.config.LayeredServerConfig;
import io.millrace.config.TopicDefaults;
import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.controller.ConfigSchema.ConfigError;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// Checks the settings of a topic against each other, whether the topic has them itself or inherits them.
///
/// Only a conflict that a change brings about refuses it. An older conflict must not prevent other changes.
///
/// @param startup the settings that the controller's node was started with
record TopicSettingRules(ClusterImage image, ConfigValues startup) {

    /// Why a topic cannot have these settings of its own; empty if it can.
    ///
    /// @param changed the names of those that are new, different or removed; their values are valid
    Optional<ConfigError> validateTopic(
            String topic, Map<String, String> before, Map<String, String> after, Set<String> changed) {
        var defaults = ConfigSchema.serverConfig(image, startup).topicDefaults();
        var conflict = newConflict(topic, defaults.overriddenBy(before), defaults.overriddenBy(after));
        // that the topic is spared an inherited compaction does not allow it one of its own
        if (conflict.isEmpty() && changed.contains(TopicSettings.CLEANUP_POLICY.name()))
            conflict = newConflict(
                    topic, TopicPolicy.inherit(defaults, before, image.hasSplits(topic)), defaults.overriddenBy(after));
        if (conflict.isPresent() || !TieringSettingRules.applyTo(changed)) return conflict;
        return new TieringSettingRules(image, startup).validate(topic, after, changed);
    }

    /// Why the topics cannot inherit these settings of all nodes, or of one node; empty if they can. As in Kafka, a
    /// default of a time or a size is not compared with the limits of single topics.
    Optional<ConfigError> validateDefaults(
            ConfigResource nodes, Map<String, String> before, Map<String, String> after, Set<String> changed) {
        var policy = TopicSettings.CLEANUP_POLICY.name();
        var defaultPolicy = TopicDefaults.of(policy).getFirst().key().name();
        if (!changed.contains(defaultPolicy)) return Optional.empty();
        var inheritedBefore = defaults(nodes, before);
        var inheritedAfter = inheritedBefore.overriddenBy(
                Map.of(policy, String.join(",", defaults(nodes, after).get(TopicSettings.CLEANUP_POLICY))));
        return image.topics().stream()
                .filter(topic -> !topic.splits().isEmpty()
                        || !image.ownPolicy(topic.name()).consumers().isEmpty())
                .sorted(Comparator.comparing(Topic::name))
                .map(Topic::name)
                .flatMap(topic -> {
                    var own = image.config(ConfigResource.topic(topic));
                    return newConflict(topic, inheritedBefore.overriddenBy(own), inheritedAfter.overriddenBy(own))
                            .map(conflict -> new ConfigError(
                                    conflict.code(),
                                    ("Topic %1$s would inherit %2$s, so give it a policy of its own first: millrace"
                                                    + " config set %3$s=delete --topic %1$s. %4$s")
                                            .formatted(topic, defaultPolicy, policy, conflict.message())))
                            .stream();
                })
                .findFirst();
    }

    private ConfigValues defaults(ConfigResource nodes, Map<String, String> settings) {
        var known = ConfigSchema.serverConfig(image, startup);
        var valid = ConfigSchema.withoutInvalid(settings);
        return (nodes.equals(ConfigResource.ALL_BROKERS)
                        ? new LayeredServerConfig(Map.of(), valid, known.startup(), known.host())
                        : new LayeredServerConfig(valid, known.cluster(), known.startup(), known.host()))
                .topicDefaults();
    }

    private Optional<ConfigError> newConflict(String topic, ConfigValues before, ConfigValues after) {
        var conflicts = conflicts(topic, after);
        if (!conflicts.isEmpty()) conflicts.removeAll(conflicts(topic, before));
        return conflicts.stream().findFirst();
    }

    /// The rules between the settings of a topic that these values break.
    private List<ConfigError> conflicts(String topic, ConfigValues values) {
        var conflicts = new ArrayList<ConfigError>();
        var policy = TopicPolicy.of(values);
        long minLagMs = values.get(TopicSettings.MIN_COMPACTION_LAG).toMillis();
        long maxLagMs = values.get(TopicSettings.MAX_COMPACTION_LAG).toMillis();
        if (minLagMs > maxLagMs)
            conflicts.add(new ConfigError(
                    Errors.INVALID_CONFIG,
                    "conflict topic config setting min.compaction.lag.ms (%d) > max.compaction.lag.ms (%d)"
                            .formatted(minLagMs, maxLagMs)));
        if (!policy.consumers().isEmpty() && TopicNameRules.isInternal(topic))
            conflicts.add(new ConfigError(Errors.INVALID_CONFIG, "An internal topic cannot have retention.consumers."));
        if (!policy.consumers().isEmpty() && policy.isCompacted())
            conflicts.add(new ConfigError(
                    Errors.INVALID_CONFIG, "A topic with cleanup.policy=compact cannot have retention.consumers."));
        if (policy.isCompacted() && image.hasSplits(topic))
            conflicts.add(new ConfigError(
                    Errors.POLICY_VIOLATION,
                    topic + " has grown in key order: compaction would keep the old value of a moved key in its old"
                            + " partition. Copy the records to a new compacted topic instead."));
        return conflicts;
    }
}
