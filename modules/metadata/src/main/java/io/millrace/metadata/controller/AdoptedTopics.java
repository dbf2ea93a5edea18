package io.millrace.metadata.controller;

import io.millrace.config.TopicDefaults;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.StoreCommand.AdoptTopics;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.BackupAwaited;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.RecoveryIndexSet;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.MetadataRecord.SplitChanged;
import io.millrace.metadata.image.MetadataRecord.StoreClockSet;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.MetadataRecord.TopicTombstone;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RemoteLogs;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.StoreClock;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Splits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Decides how a recovered quorum catches up with the newest backup in the object store. The lost quorum may have
/// uploaded more than the survivors know, and deleted the manifests that they know.
///
/// Invariant: a topic that may have objects has no leaders until then. A leader would give new records the offsets
/// of uploaded records, sweep newer objects as orphans, and delete records by settings that have changed since.
public final class AdoptedTopics {

    private static final String TIERING = TopicSettings.REMOTE_STORAGE.name();
    private static final List<String> RETENTION = List.of(
            TopicSettings.RETENTION.name(), TopicSettings.RETENTION_BYTES.name(), TopicSettings.CLEANUP_POLICY.name());

    private final ClusterImage image;
    private final ClusterImage backup;
    private final List<MetadataRecord> records = new ArrayList<>();

    private AdoptedTopics(ClusterImage image, ClusterImage backup) {
        this.image = image;
        this.backup = backup;
    }

    /// The commands after which `image` has the remote logs of a newer `backup`, in the order in which they must
    /// be sent.
    public static List<AdoptTopics> commands(ClusterImage image, ClusterImage backup) {
        var defaults = new ArrayList<MetadataRecord>();
        for (var key : TopicDefaults.ALL) {
            var value = backup.config(ConfigResource.ALL_BROKERS).get(key.name());
            if (value != null) defaults.add(new ConfigSet(ConfigResource.ALL_BROKERS, key.name(), value));
        }
        var commands = new ArrayList<AdoptTopics>();
        var batch = new ArrayList<>(defaults);
        for (var id : image.remoteLogs().awaitingBackup()) if (backup.wasDeleted(id)) batch.add(new TopicTombstone(id));
        for (var topic : topicsToSend(image, backup)) {
            if (batch.size() >= FollowedTopics.RECORDS_PER_COMMAND) {
                commands.add(new AdoptTopics(batch));
                batch = new ArrayList<>(defaults);
            }
            FollowedTopics.describe(backup, topic, image.level(), batch);
        }
        commands.add(new AdoptTopics(batch));
        return commands;
    }

    /// Topics that have leaders come first: they need their own retention before new defaults apply to them.
    private static List<Topic> topicsToSend(ClusterImage image, ClusterImage backup) {
        var rules = new AdoptedTopics(image, backup);
        return FollowedTopics.byName(backup).stream()
                .filter(topic -> backup.remoteLogs().topics().contains(topic.id())
                        || !rules.missingRetention(topic).isEmpty())
                .sorted(Comparator.comparing(topic -> !rules.isRunning(topic)))
                .toList();
    }

    /// The records that make the surviving metadata wait. None without a store, in a read-only cluster, which
    /// follows backups anyway, or if `last` waits already.
    static List<MetadataRecord> begin(ClusterImage last) {
        var logs = last.remoteLogs();
        boolean hasStore = logs.clock().nowMs() > 0 || logs.hasObjects();
        if (!hasStore || !logs.followed().isEmpty() || logs.isRecovering()) return List.of();
        var records = new ArrayList<MetadataRecord>();
        records.add(new RecoveryIndexSet(last.index()));
        records.addAll(FollowedUsers.begin(last));
        for (var topic : FollowedTopics.byName(last)) {
            var tiering = last.config(ConfigResource.topic(topic.name())).getOrDefault(TIERING, "");
            if (!isOff(tiering) && !topic.name().equals(TopicNameRules.SCHEMAS))
                records.add(new BackupAwaited(topic.id(), true));
        }
        return records;
    }

    /// Ends the wait of the topics whose tiering `changes` switch off, since the store may be gone for good.
    static List<MetadataRecord> release(ClusterImage image, List<MetadataRecord> changes) {
        var records = new ArrayList<MetadataRecord>();
        for (var change : changes)
            if (change instanceof ConfigSet(var resource, var name, var value) && name.equals(TIERING) && isOff(value))
                image.topic(resource.name())
                        .map(Topic::id)
                        .filter(image.remoteLogs().awaitingBackup()::contains)
                        .filter(id -> !ReservedTopics.contains(image, id))
                        .ifPresent(id -> records.add(new BackupAwaited(id, false)));
        return records;
    }

    private static boolean isOff(String value) {
        return value.strip().equalsIgnoreCase("false");
    }

    /// Ends the wait of all topics. The clock passes that of the lost quorum, so the next backup is the newest.
    static List<MetadataRecord> complete(ClusterImage image, long backupClockMs) {
        var logs = image.remoteLogs();
        if (!logs.isRecovering()) return List.of();
        var records = new ArrayList<MetadataRecord>();
        long nowMs = Math.max(logs.clock().nowMs(), backupClockMs) + 1;
        records.add(new StoreClockSet(logs.clock().merge(new StoreClock(nowMs, 0, 0))));
        records.add(new RecoveryIndexSet(RemoteLogs.NO_RECOVERY));
        for (var topic : logs.awaitingBackup())
            if (!ReservedTopics.contains(image, topic)) records.add(new BackupAwaited(topic, false));
        var isrRules = new LeaderAndIsrRules(image.after(records, image.index()));
        records.addAll(isrRules.applyToAll(isrRules::withCurrentNodes));
        return records;
    }

    /// @param backup has the topics of an [AdoptTopics]
    static List<MetadataRecord> decide(ClusterImage image, ClusterImage backup) {
        if (!image.remoteLogs().isRecovering()) return List.of();
        var records = new ArrayList<MetadataRecord>();
        for (var id : image.remoteLogs().awaitingBackup()) if (backup.wasDeleted(id)) records.add(new TopicDeleted(id));
        var rules = new AdoptedTopics(image.after(records, image.index()), backup);
        rules.adoptSettings(ConfigResource.ALL_BROKERS, AdoptedTopics::isAdoptedDefault);
        FollowedTopics.byName(backup).forEach(rules::adopt);
        records.addAll(rules.records);
        return records;
    }

    private static boolean isAdoptedDefault(String name) {
        return FollowedTopics.isFollowed(name)
                && TopicDefaults.ALL.stream().anyMatch(key -> key.name().equals(name));
    }

    private boolean isRunning(Topic topic) {
        return image.topic(topic.id()).isPresent()
                && !image.remoteLogs().awaitingBackup().contains(topic.id());
    }

    /// The settings by which a known topic differs from the defaults of the backup in what it deletes.
    private List<ConfigSet> missingRetention(Topic topic) {
        if (image.topic(topic.id()).isEmpty()) return List.of();
        var resource = ConfigResource.topic(topic.name());
        return new TreeMap<>(backup.config(resource))
                .entrySet().stream()
                        .filter(setting -> RETENTION.contains(setting.getKey())
                                && !image.config(resource).containsKey(setting.getKey()))
                        .map(setting -> new ConfigSet(resource, setting.getKey(), setting.getValue()))
                        .toList();
    }

    private void adopt(Topic topic) {
        if (isRunning(topic)) records.addAll(missingRetention(topic));
        var id = topic.id();
        boolean isNew = !image.remoteLogs().awaitingBackup().contains(id);
        if (isNew && (image.wasDeleted(id) || image.readableTopic(topic.name()).isPresent())) return;
        if (isNew) records.addAll(List.of(new TopicCreated(id, topic.name()), new BackupAwaited(id, true)));
        for (int i = 0; i < topic.partitions().size(); i++)
            adopt(new PartitionId(id, i), topic.partitions().get(i));
        var known = image.topic(id).map(Topic::splits).orElse(Splits.NONE);
        for (var split : topic.splits().all())
            if (known.find(split.parent(), split.from()).isEmpty()) records.add(new SplitChanged(id, split.unsealed()));
        adoptSettings(ConfigResource.topic(topic.name()), name -> isNew || FollowedTopics.isFollowed(name));
        var deadLetters = backup.provenance().deadLetterSources(id);
        if (!deadLetters.equals(image.provenance().deadLetterSources(id)))
            records.add(new DeadLetterSourcesSet(id, deadLetters));
    }

    /// A partition that has a leader has records of its own.
    private void adopt(PartitionId partition, PartitionState inBackup) {
        var own = image.partition(partition);
        if (own.isEmpty())
            records.add(new PartitionCreated(partition.topicId(), partition.index(), onOneNode(inBackup)));
        else if (own.get().hasLeader()) return;
        var log = backup.remoteLogs().of(partition);
        var ownLog = image.remoteLogs().of(partition);
        if (log.version() >= ownLog.version() && !log.equals(ownLog)) records.add(new RemoteLogSet(partition, log));
    }

    /// As after a restore, the balancer adds the other replicas.
    private PartitionState onOneNode(PartitionState inBackup) {
        int node = image.brokers().stream()
                .min(Comparator.comparing((Node broker) -> !broker.isActive()).thenComparingInt(Node::id))
                .map(Node::id)
                .orElseGet(() -> image.properties().voters().getFirst());
        return RestoredMetadata.onOneNode(inBackup, node);
    }

    private void adoptSettings(ConfigResource resource, Predicate<String> isAdopted) {
        var own = image.config(resource);
        var wanted = backup.config(resource);
        var names = new TreeSet<>(own.keySet());
        names.addAll(wanted.keySet());
        for (var name : names) {
            var value = wanted.get(name);
            if (!isAdopted.test(name) || Objects.equals(value, own.get(name))) continue;
            records.add(value == null ? new ConfigUnset(resource, name) : new ConfigSet(resource, name, value));
        }
    }
}
