package io.millrace.metadata.controller;

import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.controller.ConfigSchema.ConfigError;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.SplitChanged;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Split;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Decides whether a topic can grow in key order, and the changes of its splits.
record SplitRules(ConfigSchema schema) {

    /// Why a topic cannot grow in key order to `count` partitions, which is more than it has; empty if it can.
    Optional<ConfigError> validate(ClusterImage image, Topic topic, int count) {
        if (!image.level().includes(ClusterLevel.SPLITS))
            return Optional.of(ConfigChanges.needsUpgrade(TopicSettings.KEEP_ORDER.name()));
        var settings = TopicPolicy.inherit(
                ConfigSchema.serverConfig(image, schema.server()).topicDefaults(),
                image.config(ConfigResource.topic(topic.name())),
                !topic.splits().isEmpty());
        if (TopicPolicy.of(settings).isCompacted())
            return Optional.of(
                    new ConfigError(
                            Errors.POLICY_VIOLATION,
                            topic.name()
                                    + " is compacted: the old value of a moved key would stay in its old partition, and"
                                    + " come back after its deletion. Copy the records to a new topic with more partitions instead."));
        int current = topic.partitions().size();
        if (count % current == 0) return Optional.empty();
        return Optional.of(new ConfigError(
                Errors.INVALID_PARTITIONS,
                "To keep the order of keys, %s has to grow to a multiple of its %d partitions, such as %d."
                        .formatted(topic.name(), current, Math.ceilDiv(count, current) * current)));
    }

    /// Why a topic cannot grow without splits; empty if it can.
    static Optional<ConfigError> validatePlain(ClusterImage image, Topic topic) {
        if (!image.ownPolicy(topic.name()).enforcesPartitioner()) return Optional.empty();
        return Optional.of(new ConfigError(
                Errors.POLICY_VIOLATION,
                topic.name()
                        + " would refuse the records of producers that have not noticed the growth. Use --keep-order, or set"
                        + " partitioner.enforce=false until they have."));
    }

    /// Adds the splits of a topic that grows to `count` partitions.
    static void open(Topic topic, int count, long nowMs, List<MetadataRecord> records) {
        int from = topic.partitions().size();
        for (int parent = 0; parent < from; parent++)
            records.add(new SplitChanged(topic.id(), Split.open(parent, from, count, nowMs)));
    }

    /// Adds the changes after which the splits of a topic are [Split#unsealed].
    static void unseal(Topic topic, List<MetadataRecord> records) {
        for (var split : topic.splits().all())
            if (split.state() == Split.State.SEALED) records.add(new SplitChanged(topic.id(), split.unsealed()));
    }

    /// A command that was delayed on its way must not seal a split that has got more records since.
    static ControllerResult change(ClusterImage image, TopicCommand.ChangeSplit command) {
        var next = command.next();
        boolean isCurrent = image.topic(command.topic())
                .filter(topic -> topic.partition(next.parent())
                        .filter(state -> state.leaderEpoch() == command.leaderEpoch())
                        .isPresent())
                .flatMap(topic -> topic.splits().find(next.parent(), next.from()))
                .filter(split -> split.version() + 1 == next.version() && split.to() == next.to())
                .isPresent();
        return isCurrent
                ? new ControllerResult(List.of(new SplitChanged(command.topic(), next)), new ControllerResponse.Done())
                : new ControllerResult(
                        List.of(),
                        new ControllerResponse.Refused(
                                Errors.INVALID_UPDATE_VERSION, "the split or its leader has changed"));
    }
}
