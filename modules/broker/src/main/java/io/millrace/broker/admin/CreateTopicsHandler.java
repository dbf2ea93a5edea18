package io.millrace.broker.admin;

import io.millrace.config.DescribedSetting;
import io.millrace.config.ViewSettings;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ControllerResponse.CreatedTopic;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.TopicCommand.Assignment;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.request.ApiHandler;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.ErrorMessages;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import io.millrace.wire.KeyedLists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// CreateTopics, versions 2 to 7. The response is sent when the topics are committed and can be used on this node.
public final class CreateTopicsHandler implements ApiHandler<CreateTopicsRequestData, CreateTopicsResponseData> {

    private static final int FIRST_VERSION_WITH_STRICT_QUOTA = 6;

    private final AutoTopicCreator topicCreator;
    private final MetadataBarrier barrier;
    private final EffectiveConfig configs;
    private final NamedResourceCheck namedResources;

    public CreateTopicsHandler(AutoTopicCreator topicCreator, MetadataBarrier barrier, EffectiveConfig configs) {

        this.topicCreator = topicCreator;
        this.barrier = barrier;
        this.configs = configs;
        this.namedResources = new NamedResourceCheck(configs);
    }

    @Override
    public Promise<CreateTopicsResponseData> handle(RequestContext context, CreateTopicsRequestData request) {
        var duplicates = duplicateNames(request);
        var results = new HashMap<String, CreatableTopicResult>();
        var newTopics = new ArrayList<NewTopic>();
        for (var topic : request.topics()) {
            var newTopic = newTopic(topic);
            var missingRight = missingRight(context, newTopic);
            if (duplicates.contains(topic.name())) {
                results.put(
                        topic.name(), refused(context, topic.name(), Errors.INVALID_REQUEST, "Duplicate topic name."));
            } else if (hasDuplicatePartition(topic)) {
                var code = Errors.INVALID_REPLICA_ASSIGNMENT;
                var message = "A partition is assigned more than once.";
                results.put(topic.name(), refused(context, topic.name(), code, message));
            } else if (missingRight.isPresent()) {
                var refusal = missingRight.get();
                results.put(topic.name(), refused(context, topic.name(), refusal.code(), refusal.message()));
            } else if (!request.validateOnly() && !hasQuota(context, newTopic)) {
                var code = Errors.THROTTLING_QUOTA_EXCEEDED;
                results.put(topic.name(), refused(context, topic.name(), code, code.message()));
            } else {
                newTopics.add(withCreator(context, newTopic));
            }
        }
        if (newTopics.isEmpty()) return Promise.completed(response(request, results));
        var image = context.image();
        var defaults = topicCreator.creationDefaults(image);
        var command = new CreateTopics(newTopics, defaults, image.topics().size(), request.validateOnly());
        return topicCreator
                .submit(context.shard(), command, context.requester())
                .flatMap(result -> {
                    if (!(result instanceof TopicsCreated(var created))) {
                        var message = "the controller is not available, try again";
                        for (var topic : newTopics)
                            results.put(topic.name(), refused(context, topic.name(), Errors.NOT_CONTROLLER, message));
                        return Promise.completed(response(request, results));
                    }
                    var settings = new SettingsOfTopics(context.image());
                    created.forEach(topic -> results.put(topic.name(), result(context, topic, settings)));
                    if (request.validateOnly()) return Promise.completed(response(request, results));
                    var ids = created.stream()
                            .filter(topic -> topic.topic() != null)
                            .map(topic -> topic.topic().id())
                            .toList();
                    return barrier.whenUsable(context.shard(), ids).map(_ -> response(request, results));
                });
    }

    /// A view shows the records of its source to others, so its creator has to be allowed to read them.
    private Optional<NamedResourceCheck.Refusal> missingRight(RequestContext context, NewTopic topic) {
        var source = source(topic);
        if (source.isEmpty() || context.access().allowsForTopic(Operation.READ, source))
            return namedResources.check(context, ConfigResource.topic(topic.name()), topic.configs());
        var right = context.missingRight(Operation.READ, ResourceType.TOPIC, source);
        return Optional.of(new NamedResourceCheck.Refusal(Errors.TOPIC_AUTHORIZATION_FAILED, right.message()));
    }

    /// A view depends on the rights of its creator. That of an administrator does not, like the ACLs that the
    /// administrator adds.
    private static NewTopic withCreator(RequestContext context, NewTopic topic) {
        boolean isNoted = !source(topic).isEmpty()
                && context.image().level().includes(ClusterLevel.PROVENANCE)
                && !context.access().allowsInCluster(Operation.ALTER);
        return isNoted ? topic.withCreator(context.client()) : topic;
    }

    /// The source of a view, as the controller reads it from the same settings; empty for other topics.
    private static String source(NewTopic topic) {
        return Objects.requireNonNullElse(topic.setting(ViewSettings.SOURCE.name()), "");
    }

    private boolean hasQuota(RequestContext context, NewTopic topic) {
        if (!source(topic).isEmpty()) return true; // a view has no partitions of its own
        if (context.quotas() == null
                || context.image().readableTopic(topic.name()).isPresent()) return true;
        int partitions = topic.assignments().isEmpty()
                ? topic.partitions()
                : topic.assignments().size();
        if (partitions == -1)
            partitions = topicCreator.creationDefaults(context.image()).partitions();
        return PartitionChangeQuota.tryCreate(context, FIRST_VERSION_WITH_STRICT_QUOTA, partitions);
    }

    private static Set<String> duplicateNames(CreateTopicsRequestData request) {
        var seen = new HashSet<String>();
        var duplicates = new HashSet<String>();
        for (var topic : request.topics()) if (!seen.add(topic.name())) duplicates.add(topic.name());
        return duplicates;
    }

    private static boolean hasDuplicatePartition(CreatableTopic topic) {
        var seen = new HashSet<Integer>();
        for (var assignment : topic.assignments()) if (!seen.add(assignment.partitionIndex())) return true;
        return false;
    }

    private NewTopic newTopic(CreatableTopic topic) {
        var assignments = topic.assignments().stream()
                .map(assignment -> new Assignment(assignment.partitionIndex(), assignment.brokerIds()))
                .toList();
        var configs = topic.configs().stream()
                .map(config -> new ConfigEntry(config.name(), config.value()))
                .toList();
        return new NewTopic(
                topic.name(),
                topicCreator.newTopicId(),
                topic.numPartitions(),
                topic.replicationFactor(),
                assignments,
                configs);
    }

    private CreatableTopicResult result(RequestContext context, CreatedTopic created, SettingsOfTopics settings) {
        var topic = created.topic();
        if (topic == null) return refused(context, created.name(), created.code(), created.message());
        int replicas = topic.partitions().getFirst().replicas().size();
        return new CreatableTopicResult()
                .setName(created.name())
                .setTopicId(topic.id())
                .setNumPartitions(topic.partitions().size())
                .setReplicationFactor((short) replicas)
                .setConfigs(settings.of(created, replicas));
    }

    /// Lists the settings of the topics of one request. Equal settings are worked out once,
    /// and kept once.
    private final class SettingsOfTopics {

        private record Given(Map<String, String> settings, int replicas) {}

        private final ClusterImage image;
        private final SettingListing listing = new SettingListing(configs);
        private final Map<CreatableTopicConfigs, CreatableTopicConfigs> entries = new HashMap<>();
        private @Nullable Given latest;
        private List<DescribedSetting> described = List.of();

        SettingsOfTopics(ClusterImage image) {
            this.image = image;
        }

        List<CreatableTopicConfigs> of(CreatedTopic created, int replicas) {
            var given = new Given(created.configs(), replicas);
            if (!given.equals(latest))
                described = created.configs().containsKey(ViewSettings.SOURCE.name())
                        ? EffectiveConfig.describeView(created.configs())
                        : configs.describeTopic(image, created.configs(), replicas);
            latest = given;
            return described.stream()
                    .map(setting ->
                            listing.list(image, ConfigResource.topic(created.name()), created.configs(), setting))
                    .map(entry -> new CreatableTopicConfigs()
                            .setName(entry.name())
                            .setValue(entry.value())
                            .setReadOnly(entry.exposure() == ListedSetting.Exposure.DECLARED)
                            .setConfigSource(entry.source().id())
                            .setIsSensitive(false))
                    .map(entry -> entries.computeIfAbsent(entry, _ -> entry))
                    .toList();
        }
    }

    private static CreatableTopicResult refused(
            RequestContext context, String name, Errors code, @Nullable String message) {
        return new CreatableTopicResult()
                .setName(name)
                .setErrorCode(context.countError(code).code())
                .setErrorMessage(ErrorMessages.shorten(message))
                .setNumPartitions(-1)
                .setReplicationFactor((short) -1);
    }

    private static CreateTopicsResponseData response(
            CreateTopicsRequestData request, Map<String, CreatableTopicResult> results) {
        var all = new CreatableTopicResultCollection(KeyedLists.capacityFor(results.size()));
        for (var topic : request.topics()) {
            var result = results.remove(topic.name());
            if (result != null) all.add(result);
        }
        return new CreateTopicsResponseData().setTopics(all);
    }
}
