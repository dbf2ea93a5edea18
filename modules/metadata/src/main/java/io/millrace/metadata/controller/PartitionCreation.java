package io.millrace.metadata.controller;

import io.millrace.metadata.command.ControllerResponse.GrownTopic;
import io.millrace.metadata.command.ControllerResponse.PartitionsCreated;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.metadata.controller.ConfigSchema.ConfigError;
import io.millrace.metadata.controller.ReplicaPlacement.Placed;
import io.millrace.metadata.controller.ReplicaPlacement.Refused;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Decides the creation of partitions in existing topics, with Kafka's error codes and messages.
final class PartitionCreation {

    private PartitionCreation() {}

    static ControllerResult create(ClusterImage image, CreatePartitions command, SplitRules splits, long nowMs) {
        var budget = new HeapBudget(image);
        var placement = new ReplicaPlacement(image, command.seed());
        var records = new ArrayList<MetadataRecord>();
        var results = new ArrayList<GrownTopic>();
        var duplicates = DuplicateItems.find(
                command.topics().stream().map(NewPartitions::topic).toList());
        boolean isTooLarge = countNewPartitions(image, command) > TopicCreation.MAX_PARTITIONS;
        for (var requested : command.topics()) {
            if (duplicates.contains(requested.topic())) continue;
            if (isTooLarge) {
                results.add(new GrownTopic(
                        requested.topic(),
                        Errors.POLICY_VIOLATION,
                        "Excessively large number of additional partitions per request."));
                continue;
            }
            var topic = image.topic(requested.topic()).orElse(null);
            boolean isSplit =
                    topic != null && requested.count() > topic.partitions().size() && requested.keepsOrder(image);
            var refusal = topic == null
                    ? Optional.<ConfigError>empty()
                    : refuseMirror(image, topic)
                            .or(() -> isSplit
                                    ? splits.validate(image, topic, requested.count())
                                    : SplitRules.validatePlain(image, topic)
                                            .filter(_ -> requested.count()
                                                    > topic.partitions().size()));
            var result = refusal.map(error -> new GrownTopic(requested.topic(), error.code(), error.message()))
                    .orElseGet(() -> create(image, requested, placement, budget, records));
            if (topic != null && isSplit && result.code() == Errors.NONE)
                SplitRules.open(topic, requested.count(), nowMs, records);
            results.add(result);
        }
        duplicates.forEach(name -> results.add(new GrownTopic(name, Errors.INVALID_REQUEST, "Duplicate topic name.")));
        return new ControllerResult(
                command.validateOnly() ? List.of() : records, new PartitionsCreated(List.copyOf(results)));
    }

    private static Optional<ConfigError> refuseMirror(ClusterImage image, Topic topic) {
        return image.links().isReadOnly(topic.id())
                ? Optional.of(new ConfigError(
                        Errors.POLICY_VIOLATION, topic.name() + " is a mirror: add the partitions at its source."))
                : Optional.empty();
    }

    static GrownTopic create(
            ClusterImage image,
            NewPartitions requested,
            ReplicaPlacement placement,
            HeapBudget budget,
            List<MetadataRecord> records) {
        if (image.view(requested.topic()).isPresent())
            return new GrownTopic(
                    requested.topic(),
                    Errors.INVALID_REQUEST,
                    requested.topic() + " is a view: it has the partitions of its source.");
        var topic = image.topic(requested.topic()).orElse(null);
        if (topic == null)
            return new GrownTopic(
                    requested.topic(), Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.UNKNOWN_TOPIC_OR_PARTITION.message());
        if (ReservedTopics.contains(image, topic.id())
                || image.remoteLogs().undo().isLocked(topic.id()))
            return new GrownTopic(topic.name(), Errors.INVALID_REQUEST, "The topic is being saved or restored.");
        // the store may have records of the new partitions
        if (image.remoteLogs().awaitingBackup().contains(topic.id()))
            return new GrownTopic(
                    topic.name(),
                    Errors.INVALID_REQUEST,
                    "The recovered cluster has not read its newest backup yet. Try again when the topic has leaders.");
        return switch (budget.admit(topic.name(), place(image, topic, requested, placement))) {
            case Refused(var code, var message) -> new GrownTopic(topic.name(), code, message);
            case Placed(var partitions) -> {
                int first = topic.partitions().size();
                for (int i = 0; i < partitions.size(); i++) {
                    int epoch = image.links().isReadOnly(topic.id())
                            ? 0
                            : Math.max(
                                    History.of(image).epochOfAddedPartition(topic),
                                    TopicCreation.firstEpoch(image, topic.name()));
                    var state = partitions.get(i).startingIn(epoch);
                    int min = MinInSyncReplicas.of(image, topic.name(), state);
                    records.add(new PartitionCreated(topic.id(), first + i, state.withInitialEligibleLeaders(min)));
                }
                yield new GrownTopic(topic.name(), Errors.NONE, null);
            }
        };
    }

    private static ReplicaPlacement.Result place(
            ClusterImage image, Topic topic, NewPartitions requested, ReplicaPlacement placement) {
        int current = topic.partitions().size();
        if (requested.count() == current)
            return new Refused(Errors.INVALID_PARTITIONS, "Topic already has " + current + " partition(s).");
        if (requested.count() < current)
            return new Refused(
                    Errors.INVALID_PARTITIONS,
                    "The topic %s currently has %d partition(s); %d would not be an increase."
                            .formatted(topic.name(), current, requested.count()));
        // The coordinator of a group depends on the number of these partitions: adding some would lose all
        // committed offsets.
        if (topic.isInternal())
            return new Refused(
                    Errors.INVALID_REQUEST,
                    "The number of partitions of the internal topic " + topic.name() + " is fixed.");
        int additional = requested.count() - current;
        int factor = topic.partitions().getFirst().target().size();
        var assignments = requested.assignments();
        if (assignments == null)
            return requested.keepsOrder(image)
                    ? placement.placeWithParents(topic.partitions(), additional, factor)
                    : placement.placeEvenly(additional, factor);
        if (assignments.size() != additional)
            return new Refused(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "Attempted to add %d additional partition(s), but only %d assignment(s) were specified."
                            .formatted(additional, assignments.size()));
        return placement.placeAsRequested(assignments, current, factor);
    }

    private static long countNewPartitions(ClusterImage image, CreatePartitions command) {
        long sum = 0;
        for (var requested : command.topics()) {
            int current = image.topic(requested.topic())
                    .map(topic -> topic.partitions().size())
                    .orElse(0);
            if (requested.count() > current) sum += requested.count() - current;
        }
        return sum;
    }
}
