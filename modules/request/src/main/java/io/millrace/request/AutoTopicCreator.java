package io.millrace.request;

import io.millrace.config.CoordinatorSettings;
import io.millrace.config.DeadLetterSettings;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.config.ServerSettings;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.image.UndoImage;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.metadata.quota.QuotaType;
import io.millrace.model.Promise;
import io.millrace.model.Requester;
import io.millrace.model.access.Operation;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.wire.FirstUse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates topics on demand: those that clients request metadata for (`auto.create.topics.enable`), and the
/// internal topics of the coordinators.
public final class AutoTopicCreator {

    private static final Logger LOG = LoggerFactory.getLogger(AutoTopicCreator.class);

    /// The minimum for all topics here. Kafka allows less for `__transaction_state`.
    private static final int MIN_SEGMENT_BYTES = 1 << 20;

    /// Enough for the event loops of a node to share the work.
    private static final int DELAY_PARTITIONS = 16;

    /// Small, so that deleted records do not take space for long.
    private static final int DELAY_SEGMENT_BYTES = 16 << 20;

    /// Carries out the creation of topics.
    @FunctionalInterface
    public interface Creation {

        /// @param isAutomatic whether the topics are created on demand
        Promise<ControllerResponse> submit(
                Shard caller, CreateTopics command, boolean isAutomatic, Requester requester);
    }

    private final Creation creation;
    private final MetadataBarrier barrier;
    private final EffectiveConfig configs;
    private final Supplier<Uuid> newIds;

    /// Whether a refusal was logged since the last creation. All event loops share it.
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    public AutoTopicCreator(Quorum quorum, Shards shards, EffectiveConfig configs, Supplier<Uuid> newIds) {
        this(
                (caller, command, _, requester) -> quorum.submit(command, caller.loop(), requester),
                new MetadataBarrier(quorum, shards),
                configs,
                newIds);
    }

    public AutoTopicCreator(
            Creation creation, MetadataBarrier barrier, EffectiveConfig configs, Supplier<Uuid> newIds) {
        this.creation = (caller, command, isAutomatic, requester) -> PartitionHeapCheck.submitIfFits(
                caller, command, fitting -> creation.submit(caller, fitting, isAutomatic, requester));
        this.barrier = barrier;
        this.configs = configs;
        this.newIds = newIds;
    }

    /// Creates the topics that a client has asked to create.
    public Promise<ControllerResponse> submit(Shard caller, CreateTopics command, Requester requester) {
        return creation.submit(caller, command, false, requester);
    }

    /// An id for a topic to be created.
    public Uuid newTopicId() {
        return newIds.get();
    }

    /// The partition count and replication factor of topics that are created without them.
    public CreationDefaults creationDefaults(ClusterImage image) {
        var values = configs.serverValues(image);
        return new CreationDefaults(
                values.get(ServerSettings.NUM_PARTITIONS), values.get(ServerSettings.REPLICATION_FACTOR));
    }

    public static boolean isValidName(String name) {
        return TopicNameRules.validate(name).isEmpty();
    }

    /// Creates the topics of `names`, as far as the settings and the client's rights allow it.
    ///
    /// @return completes when the created topics can be used; contains an error for each topic that does not exist
    public Promise<Map<String, Errors>> createAllowed(RequestContext context, Set<String> names) {
        boolean isAutoCreateEnabled = configs.serverValues(context.image()).get(ServerSettings.AUTO_CREATE_TOPICS);
        var newTopics = new ArrayList<NewTopic>();
        var refused = new HashMap<String, Errors>();
        for (var name : names) {
            var internal = internalTopic(context.image(), name);
            if (isAutoCreateEnabled && !mayCreate(context, name)) {
                refused.put(name, Errors.TOPIC_AUTHORIZATION_FAILED);
            } else if (internal != null) {
                newTopics.add(internal);
            } else if (!isValidName(name)) {
                refused.put(name, Errors.INVALID_TOPIC_EXCEPTION);
            } else if (!isAutoCreateEnabled || TopicNameRules.isInternal(name)) {
                refused.put(name, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            } else {
                countNewTopic(context);
                var id = FirstUse.mark(newTopicId());
                newTopics.add(new NewTopic(
                        name,
                        id,
                        partitionsOf(context.image(), name),
                        -1,
                        List.of(),
                        settingsOf(context.image(), name)));
            }
        }
        return newTopics.isEmpty() ? Promise.completed(refused) : createAll(context.shard(), newTopics, refused);
    }

    /// Running clients go on using the partitions of a topic that was deleted by mistake. -1 for the default.
    private int partitionsOf(ClusterImage image, String topic) {
        boolean keepsAll = configs.serverValues(image).get(ObjectStoreSettings.KEEP_PARTITIONS);
        return recentlyDeleted(image, topic)
                .filter(saved -> keepsAll || !saved.partitioner().isEmpty())
                .map(Deletion.Saved::partitions)
                .orElse(-1);
    }

    private static Optional<Deletion.Saved> recentlyDeleted(ClusterImage image, String topic) {
        return UndoImage.lastDeletion(image, topic)
                .filter(deletion -> deletion.isRecent(image))
                .map(Deletion::saved);
    }

    /// A client may ask for a dead-letter topic before its group has a dead letter. The topic is the client's
    /// then, so it gets none of the rights that follow from a group.
    private List<ConfigEntry> settingsOf(ClusterImage image, String topic) {
        var settings = new ArrayList<ConfigEntry>();
        if (DeadLetterSettings.defaultGroup(topic, configs.serverValues(image)).isPresent())
            settings.add(new ConfigEntry(TopicSettings.DEAD_LETTER_QUEUE.name(), "true"));
        recentlyDeleted(image, topic)
                .map(Deletion.Saved::partitioner)
                .filter(name -> !name.isEmpty())
                .ifPresent(name -> settings.add(new ConfigEntry(TopicSettings.PARTITIONER.name(), name)));
        return settings;
    }

    private static boolean mayCreate(RequestContext context, String topic) {
        return context.access().allowsInCluster(Operation.CREATE)
                || context.access().allowsForTopic(Operation.CREATE, topic);
    }

    /// Adds the errors to `refused`.
    private Promise<Map<String, Errors>> createAll(Shard caller, List<NewTopic> topics, Map<String, Errors> refused) {
        return create(caller, topics).map(codes -> {
            codes.forEach((name, code) -> {
                if (code != Errors.NONE && code != Errors.TOPIC_ALREADY_EXISTS) refused.put(name, code);
            });
            return refused;
        });
    }

    /// The client did not ask for a new topic, so it is not refused one, but may have to pause.
    private void countNewTopic(RequestContext context) {
        var quotas = context.quotas();
        if (quotas == null) return;
        quotas.use(
                QuotaType.CONTROLLER_MUTATION_RATE,
                creationDefaults(context.image()).partitions());
    }

    /// Creates the internal topic in which coordinators store their records, unless it exists. The client needs no
    /// right for that.
    ///
    /// @param caller the shard of the calling loop, on which the promise completes
    /// @return NONE if the topic exists afterwards, or the reason why it could not be created
    public Promise<Errors> createInternal(Shard caller, String topic) {
        if (caller.image().readableTopic(topic).isPresent()) return Promise.completed(Errors.NONE);
        var internal = internalTopic(caller.image(), topic);
        if (internal == null) throw new IllegalArgumentException(topic + " is not the topic of a coordinator");
        return createAll(caller, List.of(internal), new HashMap<>())
                .map(refused -> refused.getOrDefault(topic, Errors.NONE));
    }

    /// Like [#createInternal], for the topic of the schema registry.
    public Promise<Errors> createSchemas(Shard caller) {
        var settings = List.of(new ConfigEntry(TopicSettings.CLEANUP_POLICY.name(), "compact"));
        var topic = new NewTopic(TopicNameRules.SCHEMAS, newTopicId(), 1, -1, List.of(), settings);
        return createAll(caller, List.of(topic), new HashMap<>())
                .map(refused -> refused.getOrDefault(topic.name(), Errors.NONE));
    }

    /// Null if no coordinator stores its records in a topic of this name.
    private @Nullable NewTopic internalTopic(ClusterImage image, String name) {
        return switch (name) {
            case TopicNameRules.CONSUMER_OFFSETS -> offsetsTopic(image);
            case TopicNameRules.TRANSACTION_STATE -> transactionStateTopic(image);
            case TopicNameRules.SHARE_GROUP_STATE -> shareStateTopic(image);
            case TopicNameRules.DELAYED_RECORDS -> delayedRecordsTopic(image);
            default -> null;
        };
    }

    /// The replication factor is the configured one, or the number of nodes if that is smaller: consumer groups
    /// must also work in a small cluster.
    private NewTopic offsetsTopic(ClusterImage image) {
        var values = configs.serverValues(image);
        int partitions = values.get(CoordinatorSettings.OFFSETS_PARTITIONS);
        int replicas = Math.clamp(
                NodeSettings.countTakingReplicas(image), 1, values.get(CoordinatorSettings.OFFSETS_REPLICATION));
        int segmentBytes = values.get(CoordinatorSettings.OFFSETS_SEGMENT_BYTES);
        var config = List.of(
                new ConfigEntry("cleanup.policy", "compact"),
                new ConfigEntry("compression.type", "producer"),
                new ConfigEntry("segment.bytes", Integer.toString(segmentBytes)));
        return new NewTopic(TopicNameRules.CONSUMER_OFFSETS, newTopicId(), partitions, replicas, List.of(), config);
    }

    private NewTopic transactionStateTopic(ClusterImage image) {
        var values = configs.serverValues(image);
        int segmentBytes = Math.max(MIN_SEGMENT_BYTES, values.get(CoordinatorSettings.TRANSACTION_SEGMENT_BYTES));
        return stateTopic(
                image,
                TopicNameRules.TRANSACTION_STATE,
                values.get(CoordinatorSettings.TRANSACTION_PARTITIONS),
                values.get(CoordinatorSettings.TRANSACTION_REPLICATION),
                values.get(CoordinatorSettings.TRANSACTION_MIN_ISR),
                List.of(
                        new ConfigEntry("cleanup.policy", "compact"),
                        new ConfigEntry("compression.type", "uncompressed"),
                        new ConfigEntry("segment.bytes", Integer.toString(segmentBytes))));
    }

    /// Not compacted, because its records depend on each other. The share coordinator deletes old ones, and
    /// nothing else may: so no retention applies, whatever the server's defaults are.
    private NewTopic shareStateTopic(ClusterImage image) {
        var values = configs.serverValues(image);
        int segmentBytes = Math.max(MIN_SEGMENT_BYTES, values.get(CoordinatorSettings.SHARE_SEGMENT_BYTES));
        return stateTopic(
                image,
                TopicNameRules.SHARE_GROUP_STATE,
                values.get(CoordinatorSettings.SHARE_PARTITIONS),
                values.get(CoordinatorSettings.SHARE_REPLICATION),
                values.get(CoordinatorSettings.SHARE_MIN_ISR),
                List.of(
                        new ConfigEntry("cleanup.policy", "delete"),
                        new ConfigEntry("compression.type", "producer"),
                        new ConfigEntry("retention.bytes", "-1"),
                        new ConfigEntry("retention.ms", "-1"),
                        new ConfigEntry("segment.bytes", Integer.toString(segmentBytes))));
    }

    /// As safe as the states of transactions. The leaders of its partitions delete what they do not need any more,
    /// and nothing else may. The timestamp of a record is the time at which it is due. All settings that matter
    /// for this are set here, because otherwise the defaults of the server would apply.
    private NewTopic delayedRecordsTopic(ClusterImage image) {
        var values = configs.serverValues(image);
        return stateTopic(
                image,
                TopicNameRules.DELAYED_RECORDS,
                DELAY_PARTITIONS,
                values.get(CoordinatorSettings.TRANSACTION_REPLICATION),
                values.get(CoordinatorSettings.TRANSACTION_MIN_ISR),
                List.of(
                        new ConfigEntry("cleanup.policy", "delete"),
                        new ConfigEntry("compression.type", "producer"),
                        new ConfigEntry("durability", "fsync"),
                        new ConfigEntry("message.timestamp.type", "CreateTime"),
                        new ConfigEntry("retention.bytes", "-1"),
                        new ConfigEntry("retention.ms", "-1"),
                        new ConfigEntry("segment.bytes", Integer.toString(DELAY_SEGMENT_BYTES)),
                        new ConfigEntry("unclean.leader.election.enable", "false")));
    }

    /// The replication factor is limited by the number of nodes as well. `min.insync.replicas` is the configured
    /// value, or the replication factor if that is smaller, so that what is committed survives the loss of a node.
    private NewTopic stateTopic(
            ClusterImage image, String name, int partitions, int replication, int minInSync, List<ConfigEntry> config) {
        int replicas = Math.clamp(NodeSettings.countTakingReplicas(image), 1, replication);
        var all = new ArrayList<>(config);
        all.add(new ConfigEntry("min.insync.replicas", Integer.toString(Math.min(replicas, minInSync))));
        return new NewTopic(name, newTopicId(), partitions, replicas, List.of(), List.copyOf(all));
    }

    /// A Metadata response has no field for the reason, and clients ask again and again.
    private void warnIfRefused(ControllerResponse.CreatedTopic topic) {
        if (topic.code() == Errors.NONE) hasWarned.set(false);
        else if (topic.code() == Errors.POLICY_VIOLATION && !hasWarned.getAndSet(true))
            LOG.warn("topic {} is not created on demand: {}", topic.name(), topic.message());
    }

    private Promise<Map<String, Errors>> create(Shard caller, List<NewTopic> topics) {
        var image = caller.image();
        var command =
                new CreateTopics(topics, creationDefaults(image), image.topics().size(), false);
        return creation.submit(caller, command, true, Requester.NODE).flatMap(result -> {
            var codes = new HashMap<String, Errors>();
            if (!(result instanceof ControllerResponse.TopicsCreated(var created))) {
                topics.forEach(topic -> codes.put(topic.name(), Errors.LEADER_NOT_AVAILABLE));
                return Promise.completed(codes);
            }
            created.forEach(topic -> codes.put(topic.name(), topic.code()));
            created.forEach(this::warnIfRefused);
            var ids = created.stream()
                    .filter(topic -> topic.topic() != null)
                    .map(topic -> topic.topic().id())
                    .toList();
            return barrier.whenUsable(caller, ids).map(_ -> codes);
        });
    }
}
