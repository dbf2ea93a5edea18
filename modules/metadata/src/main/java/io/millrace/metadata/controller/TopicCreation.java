package io.millrace.metadata.controller;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ControllerResponse.CreatedTopic;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.controller.ReplicaPlacement.Placed;
import io.millrace.metadata.controller.ReplicaPlacement.Refused;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.MetadataRecord.ViewCreatorSet;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.InsertionOrdered;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides the creation of topics, with Kafka's error codes and messages.
final class TopicCreation {

    /// The maximum number of new partitions per command.
    static final int MAX_PARTITIONS = 10_000;

    private final ConfigChanges configs;

    TopicCreation(ConfigChanges configs) {
        this.configs = configs;
    }

    ControllerResult create(ClusterImage image, CreateTopics command) {
        return decide(image, command, false);
    }

    /// The same, also with the names that are reserved for links.
    ControllerResult createForLink(ClusterImage image, CreateTopics command) {
        return decide(image, command, true);
    }

    private ControllerResult decide(ClusterImage image, CreateTopics command, boolean isForLink) {
        var budget = new HeapBudget(image);
        var placement = new ReplicaPlacement(image, command.seed());
        var records = new ArrayList<MetadataRecord>();
        var results = new ArrayList<CreatedTopic>();
        var names = command.topics().stream().map(NewTopic::name).toList();
        var duplicates = DuplicateItems.find(names);
        boolean isTooLarge = countPartitions(command) > MAX_PARTITIONS;
        var createdNames = new TreeSet<String>(TopicNameRules::compareNormalized);
        var views = new ViewCreation(image);
        for (var requested : command.topics()) {
            if (duplicates.contains(requested.name())) continue;
            var name = requested.name();
            if (isTooLarge) {
                results.add(
                        rejected(name, Errors.POLICY_VIOLATION, "Excessively large number of partitions per request."));
                continue;
            }
            var error = !isForLink && TopicNameRules.isCopyOfDelayedRecords(name)
                    ? error(Errors.INVALID_REQUEST, "The name " + name + " is reserved for a link.")
                    : validateName(image, name, createdNames);
            if (error.isEmpty() && ViewCreation.isView(requested)) {
                var created = createView(image, views, requested, records);
                if (created.code() == Errors.NONE) createdNames.add(name);
                results.add(created);
                continue;
            }
            if (error.isEmpty()) error = configs.validateNew(image, ConfigResource.topic(name), requested.configs());
            if (error.isPresent()) {
                results.add(rejected(name, error.get().code(), error.get().message()));
                continue;
            }
            switch (budget.admit(name, place(requested, command.defaults(), placement))) {
                case Refused(var code, var message) -> results.add(rejected(name, code, message));
                case Placed(var partitions) -> {
                    var settings = configs.toMap(ConfigResource.Kind.TOPIC, requested.configs());
                    if (hasOwnFactor(image, requested))
                        settings.put(
                                TopicSettings.REPLICATION_FACTOR.name(),
                                Integer.toString(
                                        partitions.getFirst().replicas().size()));
                    int epoch = isForLink ? 0 : firstEpoch(image, name);
                    var topic = new Topic(name, requested.id(), initialStates(image, settings, partitions, epoch));
                    addRecords(topic, settings, records);
                    createdNames.add(name);
                    results.add(new CreatedTopic(name, Errors.NONE, null, topic, InsertionOrdered.copyOf(settings)));
                }
            }
        }
        duplicates.forEach(name -> results.add(rejected(name, Errors.INVALID_REQUEST, "Duplicate topic name.")));
        return new ControllerResult(
                command.validateOnly() ? List.of() : records, new TopicsCreated(List.copyOf(results)));
    }

    /// Whether the client has chosen the number of replicas. Then the topic keeps it when nodes join; others get
    /// as many as the default asks for. Older releases do not know the setting.
    private static boolean hasOwnFactor(ClusterImage image, NewTopic requested) {
        return image.level().includes(ClusterLevel.REASSIGNMENT)
                && !TopicNameRules.isInternal(requested.name())
                && (requested.replicationFactor() != -1
                        || !requested.assignments().isEmpty());
    }

    /// Running consumers may have positions in a deleted topic of this name. A later epoch tells them that the log
    /// was truncated to its start (KIP-320), so that they skip no record of the new topic.
    static int firstEpoch(ClusterImage image, String name) {
        return UndoImage.lastDeletionWithReaders(image, name)
                .map(deletion -> deletion.leaderEpoch() + 1)
                .orElse(0);
    }

    private static List<PartitionState> initialStates(
            ClusterImage image, Map<String, String> settings, List<PartitionState> placed, int epoch) {
        return placed.stream()
                .map(state -> state.startingIn(epoch))
                .map(state -> state.withInitialEligibleLeaders(MinInSyncReplicas.ofNewTopic(
                        image, settings, state.replicas().size())))
                .toList();
    }

    private static void addRecords(Topic topic, Map<String, String> settings, List<MetadataRecord> records) {
        records.add(new TopicCreated(topic.id(), topic.name()));
        var resource = ConfigResource.topic(topic.name());
        settings.forEach((name, value) -> records.add(new ConfigSet(resource, name, value)));
        for (int i = 0; i < topic.partitions().size(); i++) {
            records.add(new PartitionCreated(topic.id(), i, topic.partitions().get(i)));
        }
    }

    static CreatedTopic rejected(String name, Errors code, @Nullable String message) {
        return new CreatedTopic(name, code, message, null, Map.of());
    }

    /// The number of partitions that the command requests, including those that will be rejected.
    private static long countPartitions(CreateTopics command) {
        long sum = 0;
        for (var topic : command.topics()) {
            if (!topic.assignments().isEmpty()) sum += topic.assignments().size();
            else sum += topic.partitions() == -1 ? command.defaults().partitions() : Math.max(0, topic.partitions());
        }
        return sum;
    }

    private static CreatedTopic createView(
            ClusterImage image, ViewCreation views, NewTopic requested, List<MetadataRecord> records) {
        return switch (views.create(requested)) {
            case ViewCreation.Result.Refused(var code, var message) -> rejected(requested.name(), code, message);
            case ViewCreation.Result.Created(var view) -> {
                records.add(new ViewCreated(view));
                requested.creator().ifPresent(creator -> records.add(new ViewCreatorSet(view.id(), creator)));
                var topic = new Topic(view.name(), view.id(), view.source(image).partitions());
                yield new CreatedTopic(view.name(), Errors.NONE, null, topic, view.settings(image));
            }
        };
    }

    private static Optional<ConfigSchema.ConfigError> validateName(
            ClusterImage image, String name, NavigableSet<String> createdNames) {
        var invalidName = TopicNameRules.validate(name);
        if (invalidName.isPresent()) return error(Errors.INVALID_TOPIC_EXCEPTION, invalidName.get());
        if (name.equals(TopicNameRules.CLUSTER_METADATA))
            return error(Errors.INVALID_REQUEST, "Creation of internal topic " + name + " is prohibited.");
        if (image.readableTopic(name).isPresent())
            return error(Errors.TOPIC_ALREADY_EXISTS, "Topic '" + name + "' already exists.");
        var other = findCollision(image, name, createdNames);
        if (other.isPresent())
            return error(
                    Errors.INVALID_TOPIC_EXCEPTION,
                    "Topic '" + name + "' collides with existing topic: " + other.get());
        return Optional.empty();
    }

    private static Optional<String> findCollision(ClusterImage image, String name, NavigableSet<String> createdNames) {
        if (!TopicNameRules.canCollide(name)) return Optional.empty();
        return image.findCollision(name)
                .or(() -> Optional.ofNullable(createdNames.floor(name))
                        .filter(other -> TopicNameRules.collide(name, other)));
    }

    private static Optional<ConfigSchema.ConfigError> error(Errors code, String message) {
        return Optional.of(new ConfigSchema.ConfigError(code, message));
    }

    private static ReplicaPlacement.Result place(
            NewTopic requested, CreationDefaults defaults, ReplicaPlacement placement) {
        if (!requested.assignments().isEmpty()) return placeAsRequested(requested, placement);
        if (requested.replicationFactor() < -1 || requested.replicationFactor() == 0)
            return new Refused(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "Replication factor must be larger than 0, or -1 to use the default value.");
        if (requested.partitions() < -1 || requested.partitions() == 0)
            return new Refused(
                    Errors.INVALID_PARTITIONS, "Number of partitions was set to an invalid non-positive value.");
        int partitions = requested.partitions() == -1 ? defaults.partitions() : requested.partitions();
        int factor = requested.replicationFactor() == -1 ? defaults.replicationFactor() : requested.replicationFactor();
        return placement.placeEvenly(partitions, factor == -1 ? placement.defaultFactor() : factor);
    }

    private static ReplicaPlacement.Result placeAsRequested(NewTopic requested, ReplicaPlacement placement) {
        if (requested.replicationFactor() != -1)
            return new Refused(
                    Errors.INVALID_REQUEST,
                    "A manual partition assignment was specified, but replication factor was not set to -1.");
        if (requested.partitions() != -1)
            return new Refused(
                    Errors.INVALID_REQUEST,
                    "A manual partition assignment was specified, but numPartitions was not set to -1.");
        var byIndex = new ArrayList<@Nullable List<Integer>>();
        for (int i = 0; i < requested.assignments().size(); i++) byIndex.add(null);
        for (var assignment : requested.assignments()) {
            int index = assignment.partition();
            if (index < 0 || index >= byIndex.size())
                return new Refused(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "partitions should be a consecutive 0-based integer sequence");
            if (byIndex.get(index) != null)
                return new Refused(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "Found multiple manual partition assignments for partition " + index);
            byIndex.set(index, assignment.replicas());
        }
        var replicas = new ArrayList<List<Integer>>();
        for (var assigned : byIndex) replicas.add(assigned == null ? List.of() : assigned);
        return placement.placeAsRequested(replicas, 0, ReplicaPlacement.ANY_FACTOR);
    }
}
