package io.millrace.tiering.restore;

import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.backup.Backup;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The topic that a [TopicRestore] copies.
///
/// @param backup has the topic, with the remote logs that are wanted
/// @param origin for unadopted records, a backup of their own history, if there is one
record TopicSource(Backup backup, Topic topic, @Nullable Backup origin) {

    private static final List<ConfigKey<?>> RETENTION =
            List.of(TopicSettings.RETENTION, TopicSettings.RETENTION_BYTES, TopicSettings.CLEANUP_POLICY);

    /// The creation of a topic like this one, with no more replicas than the cluster has nodes.
    TopicCommand.CreateTopics creation(String name, Uuid id, StoreAccess access) {
        var image = access.image();
        var settings = settings(access);
        var ownFactor = settings.remove(TopicSettings.REPLICATION_FACTOR.name());
        int factor = ownFactor == null
                ? -1
                : Math.min(Integer.parseInt(ownFactor.strip()), image.brokers().size());
        var entries = settings.entrySet().stream()
                .map(entry -> new ConfigEntry(entry.getKey(), entry.getValue()))
                .toList();
        var defaults = new TopicCommand.CreationDefaults(
                1, access.context().serverValues().apply(image).get(ServerSettings.REPLICATION_FACTOR));
        var newTopics =
                List.of(new TopicCommand.NewTopic(name, id, topic.partitions().size(), factor, List.of(), entries));
        return new TopicCommand.CreateTopics(newTopics, defaults, image.topics().size(), false);
    }

    /// An id with which a repetition of the restore continues this attempt.
    Uuid newId(StoreAccess access, boolean hasDelays) {
        // an earlier attempt may have stored delayed records by another plan; they are dropped with its topic
        long attempt = hasDelays ? access.randomNumber() : 0;
        return ReservedTopics.newId(
                Objects.hash(topic.id(), topic.partitions().size(), settings(access), attempt), access.randomNumber());
    }

    /// Whether the store has all records that the topic had at its deletion.
    boolean reaches(Deletion.Saved saved) {
        return partitions().stream()
                .allMatch(id -> backup.image().remoteLogs().of(id).endOffset()
                        >= saved.ends().getOrDefault(id.index(), Long.MAX_VALUE));
    }

    boolean hasDelays() {
        return backup.image().ownPolicy(topic.name()).hadDelays();
    }

    /// The settings of the topic, with those that it has inherited.
    ConfigValues values() {
        return TopicPolicy.inherit(
                ConfigValues.of(Objects.requireNonNullElse(backup.topicDefaults(), Map.of())),
                backup.image().config(ConfigResource.topic(topic.name())),
                !topic.splits().isEmpty());
    }

    Task<TopicPart> plan(StoreAccess access) {
        return RestorePlan.of(
                        backup,
                        each -> each.id().equals(topic.id()),
                        access.store(),
                        access.loop(),
                        false,
                        new RestoreProgress())
                .map(plan -> new TopicPart(this, plan, plan.backup().restoredGroups()));
    }

    /// A default that has changed since the backup must not delete the restored records.
    private SortedMap<String, String> settings(StoreAccess access) {
        var defaults = access.context().topicValues().apply(access.image(), "");
        var settings = new TreeMap<>(backup.image().config(ConfigResource.topic(topic.name())));
        var earlier = values();
        if (backup.topicDefaults() != null)
            for (var key : RETENTION)
                if (!earlier.get(key).equals(defaults.get(key)))
                    settings.putIfAbsent(
                            key.name(), Objects.requireNonNullElse(earlier.text(key.name()), key.defaultText()));
        return settings;
    }

    /// This source after changes to its image.
    TopicSource after(List<MetadataRecord> records) {
        var image = backup.image().after(records, backup.image().index());
        return new TopicSource(backup.withImage(image), image.topic(topic.id()).orElseThrow(), origin);
    }

    TopicSource withOrigin(Backup other) {
        return new TopicSource(backup, topic, other);
    }

    List<PartitionId> partitions() {
        return IntStream.range(0, topic.partitions().size())
                .mapToObj(index -> new PartitionId(topic.id(), index))
                .toList();
    }
}
