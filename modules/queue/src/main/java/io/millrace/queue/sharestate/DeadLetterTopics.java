package io.millrace.queue.sharestate;

import static io.millrace.model.NameText.shellWord;

import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigValues;
import io.millrace.config.DeadLetterSettings;
import io.millrace.config.ServerSettings;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.AccessCommand.CreateAcls;
import io.millrace.metadata.command.AccessCommand.NewAcl;
import io.millrace.metadata.command.ConfigCommand;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.TopicCommand.AddDeadLetterSources;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.MetadataBarrier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Finds the dead-letter topic of a share group, and creates it when it is needed for the first time. Before a
/// topic gets dead letters, the metadata says where they are from: who may read them follows from that.
public final class DeadLetterTopics {

    /// A dead letter is larger than its record, by the headers that tell where it is from.
    private static final int MAX_HEADER_BYTES = 64 << 10;

    /// What a group's records are sent to.
    sealed interface Target {

        /// The group has no dead-letter topic.
        record None() implements Target {}

        record Ready(Topic topic) implements Target {}

        /// @param reason for the log: what has to be changed
        record Refused(Errors code, String reason) implements Target {}
    }

    private final Quorum quorum;
    private final MetadataBarrier barrier;
    private final EffectiveConfig configs;
    private final Supplier<Uuid> newIds;

    public DeadLetterTopics(Quorum quorum, MetadataBarrier barrier, EffectiveConfig configs, Supplier<Uuid> newIds) {
        this.quorum = quorum;
        this.barrier = barrier;
        this.configs = configs;
        this.newIds = newIds;
    }

    /// The target for a group's records of `consumed`, which may be a view.
    ///
    /// @param caller the shard of the calling loop, on which the promise completes
    Promise<Target> find(Shard caller, String group, Topic consumed) {
        return find(caller, group, consumed, List.of());
    }

    /// @param chosen further settings of the topic, if it is created
    Promise<Target> find(Shard caller, String group, Topic consumed, List<ConfigEntry> chosen) {
        var image = caller.image();
        var source = image.topic(image.sourceId(consumed.id())).orElseThrow();
        var server = configs.serverValues(image);
        var configured = image.config(ConfigResource.group(group)).get(DeadLetterSettings.TOPIC.name());
        var own = DeadLetterSettings.topicOf(group, configured, server).orElse("");
        if (own.isEmpty()) return Promise.completed(new Target.None());
        // The group reads its own dead-letter topic. It would get a record that it rejects there again and again.
        boolean isSource = own.equals(source.name());
        var name = isSource ? DeadLetterSettings.defaultTopic(own, server) : own;
        var existing = image.topic(name);
        if (existing.isPresent()
                && image.remoteLogs().followed().contains(existing.get().id())) return refusedAsReadOnly(name, group);
        boolean isWanted = configured != null || isSource;
        if (existing.isEmpty() && !isWanted && !server.get(DeadLetterSettings.AUTO_CREATE))
            return Promise.completed(new Target.None());
        var settings = existing.isPresent() ? configs.topicValues(image, name) : null;
        if (existing.isPresent() && isAdoptable(image, group, name)) return adopt(caller, group, consumed, name);
        var refusal = DeadLetterSettings.refusal(name, settings, server);
        if (refusal.isPresent()) return refused(refusal.get());
        if (TopicNameRules.validate(name).isPresent() || TopicNameRules.isInternal(name))
            return refused("'%s' is not a valid name".formatted(name));
        var creation = existing.isPresent() ? null : creation(image, name, source, chosen);
        if (image.level().includes(ClusterLevel.PROVENANCE))
            return addSources(
                    caller, new AddDeadLetterSources(name, DeadLetterSource.of(image, group, consumed), creation));
        return creation == null
                ? Promise.completed(new Target.Ready(existing.orElseThrow()))
                : createWithAcls(caller, creation, group, consumed);
    }

    /// Whether somebody has created the group's own dead-letter topic, and has only left out the setting. With
    /// access control, a group's name must not be enough to write to the topic of another user.
    private boolean isAdoptable(ClusterImage image, String group, String topic) {
        var server = configs.serverValues(image);
        return topic.equals(DeadLetterSettings.defaultTopic(group, server))
                && !image.ownPolicy(topic).hasDecidedOnDeadLetters()
                && server.get(DeadLetterSettings.AUTO_CREATE)
                && AccessSettings.rules(server) == null;
    }

    private Promise<Target> adopt(Shard caller, String group, Topic consumed, String topic) {
        var enable = new ConfigEdit(TopicSettings.DEAD_LETTER_QUEUE.name(), ConfigCommand.Op.SET, "true");
        var command = new AlterConfigs(List.of(new ConfigEdits(ConfigResource.topic(topic), List.of(enable))), false);
        return quorum.submit(command, caller.loop())
                .flatMap(response -> barrier.whenApplied(caller).flatMap(_ -> {
                    var image = caller.image();
                    boolean isUnchanged = isAdoptable(image, group, topic)
                            || image.readableTopic(consumed.id()).isEmpty();
                    return isUnchanged ? Promise.completed(refusal(response)) : find(caller, group, consumed);
                }));
    }

    /// Whether dead letters contain the whole record.
    boolean copiesRecords(ClusterImage image, String group) {
        var settings = ConfigValues.of(image.config(ConfigResource.group(group)));
        return settings.get(DeadLetterSettings.COPY_RECORD);
    }

    /// Whether a topic deletes records as soon as they are archived.
    boolean deletesConsumedRecords(ClusterImage image, String topic) {
        return !image.ownPolicy(topic).consumers().isEmpty();
    }

    /// The largest batch that the topic accepts from clients, and that its readers expect.
    long maxBatchBytes(ClusterImage image, Topic topic) {
        return configs.topicValues(image, topic.name()).get(TopicSettings.MAX_MESSAGE_BYTES);
    }

    long maxDecompressedBytes(ClusterImage image, Topic topic) {
        return configs.topicValues(image, topic.name()).get(TopicSettings.MAX_DECOMPRESSED_BYTES);
    }

    private static Promise<Target> refused(String reason) {
        return Promise.completed(new Target.Refused(Errors.POLICY_VIOLATION, reason));
    }

    private static Promise<Target> refusedAsReadOnly(String topic, String group) {
        return refused(("topic %s is read-only, because it follows another cluster. Choose a topic of this cluster:"
                        + " millrace config set %s=%s.local --group %s")
                .formatted(topic, DeadLetterSettings.TOPIC.name(), topic, shellWord(group)));
    }

    private Promise<Target> addSources(Shard caller, AddDeadLetterSources command) {
        var prepared = withSources(caller.image(), command);
        if (prepared.isPresent()) return Promise.completed(prepared.get());
        return quorum.submit(command, caller.loop())
                .flatMap(response -> barrier.whenApplied(caller)
                        .map(_ -> withSources(caller.image(), command).orElseGet(() -> refusal(response))));
    }

    /// Empty until the topic exists with all sources.
    private static Optional<Target> withSources(ClusterImage image, AddDeadLetterSources command) {
        return image.topic(command.topic())
                .filter(topic -> {
                    var known = image.provenance().deadLetterSources(topic.id());
                    return known.with(command.sources(), image).equals(known);
                })
                .map(Target.Ready::new);
    }

    private static Target refusal(ControllerResponse response) {
        return response instanceof ControllerResponse.Refused(var code, var message)
                ? new Target.Refused(code, message)
                : new Target.Refused(Errors.LEADER_NOT_AVAILABLE, "the topic has changed meanwhile");
    }

    /// The topic gets the replication factor of `source`.
    private CreateTopics creation(ClusterImage image, String name, Topic source, List<ConfigEntry> chosen) {
        var server = configs.serverValues(image);
        long maxBytes = configs.topicValues(image, source.name()).get(TopicSettings.MAX_MESSAGE_BYTES);
        var settings = new ArrayList<>(chosen);
        settings.add(new ConfigEntry(TopicSettings.DEAD_LETTER_QUEUE.name(), "true"));
        settings.add(new ConfigEntry(
                TopicSettings.MAX_MESSAGE_BYTES.name(),
                Long.toString(Math.min(Integer.MAX_VALUE, maxBytes + MAX_HEADER_BYTES))));
        int replicas = image.ownPolicy(source.name()).chosenReplicationFactor();
        var topic = new NewTopic(name, newIds.get(), -1, replicas > 0 ? replicas : -1, List.of(), settings);
        var defaults = new CreationDefaults(
                server.get(ServerSettings.NUM_PARTITIONS), server.get(ServerSettings.REPLICATION_FACTOR));
        return new CreateTopics(List.of(topic), defaults, image.topics().size(), false);
    }

    /// While nodes of an older release may run: they know no rights but ACLs.
    private Promise<Target> createWithAcls(Shard caller, CreateTopics creation, String group, Topic consumed) {
        var name = creation.topics().getFirst().name();
        var image = caller.image();
        var copies = DeadLetterAcls.copy(image, configs.serverValues(image), consumed.name(), group, name).stream()
                .map(acl -> new NewAcl(newIds.get(), acl))
                .toList();
        Promise<ControllerResponse> copying = copies.isEmpty()
                ? Promise.completed(new ControllerResponse.Done())
                : quorum.submit(new CreateAcls(copies), caller.loop());
        return copying.flatMap(copied -> copied instanceof ControllerResponse.Refused
                        ? Promise.completed(copied)
                        : quorum.submit(creation, caller.loop()))
                .flatMap(response -> {
                    var code = response instanceof ControllerResponse.TopicsCreated(var created)
                            ? created.getFirst().code()
                            : Errors.LEADER_NOT_AVAILABLE;
                    return barrier.whenApplied(caller).map(_ -> created(caller, name, code));
                });
    }

    /// Another node may have created the topic at the same time.
    private static Target created(Shard caller, String name, Errors code) {
        var topic = caller.image().topic(name);
        return topic.isPresent()
                ? new Target.Ready(topic.get())
                : new Target.Refused(
                        code == Errors.NONE ? Errors.LEADER_NOT_AVAILABLE : code,
                        "topic %s could not be created: %s".formatted(name, code.message()));
    }
}
