package io.millrace.metadata.image;

import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.AclRemoved;
import io.millrace.metadata.image.MetadataRecord.BackupAwaited;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenRemoved;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.metadata.image.MetadataRecord.EpochsSkipped;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.Forked;
import io.millrace.metadata.image.MetadataRecord.ImageHashed;
import io.millrace.metadata.image.MetadataRecord.LinkRecord;
import io.millrace.metadata.image.MetadataRecord.NodeIdAllocated;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.NodeRemoved;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.MetadataRecord.QuotaUnset;
import io.millrace.metadata.image.MetadataRecord.RecoveryIndexSet;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.MetadataRecord.RestoringSet;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.MetadataRecord.ScramUnset;
import io.millrace.metadata.image.MetadataRecord.StoreClockSet;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.MetadataRecord.TopicFollowed;
import io.millrace.metadata.image.MetadataRecord.TopicTombstone;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.MetadataRecord.ViewCreatorSet;
import io.millrace.metadata.image.MetadataRecord.ViewDeleted;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.model.Split;
import io.millrace.model.owner.OwnedObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Builds the next image from records, and copies a part of the previous image only when a record changes it.
final class ClusterImageBuilder {

    private final ClusterImage before;
    private final long index;
    private final Map<Uuid, MutableTopic> changedTopics = new LinkedHashMap<>();
    private final Map<Uuid, Topic> deletedTopics = new LinkedHashMap<>();
    private final Map<String, Uuid> createdNames = new LinkedHashMap<>();
    private final List<Uuid> deletedIds = new ArrayList<>();
    private @Nullable Map<Integer, Node> nodes;
    private final Map<ConfigResource, Map<String, String>> changedConfigs = new LinkedHashMap<>();
    private final PartitionCounts.Builder counts;
    private long hashSum;
    private ClusterProperties properties;
    private final AccessControlBuilder accessControl;
    private ViewsImage views;
    private Provenance provenance;
    private final RemoteLogs.Builder remoteLogs;
    private Links links;
    private final OwnersBuilder owners;

    /// Whether a record may have changed the contents.
    private boolean hasChanges;

    /// A topic with a mutable list of partitions.
    ///
    /// @param changedSplits by parent and growth
    private record MutableTopic(
            Topic before, List<PartitionState> partitions, Map<List<Integer>, Split> changedSplits) {

        MutableTopic(Topic before) {
            this(before, new ArrayList<>(before.partitions()), new LinkedHashMap<>());
        }

        /// Returns the version that it replaces.
        Optional<Split> set(Split split) {
            return Optional.ofNullable(changedSplits.put(List.of(split.parent(), split.from()), split))
                    .or(() -> before.splits().find(split.parent(), split.from()));
        }

        Topic build() {
            return new Topic(
                    before.name(), before.id(), partitions, before.splits().with(changedSplits.values()));
        }
    }

    /// @param index the index of the last record
    ClusterImageBuilder(ClusterImage before, long index) {
        this.before = before;
        this.index = index;
        this.counts = new PartitionCounts.Builder(before.partitionCounts());
        this.hashSum = before.topicsImage().totals().hashSum();
        this.properties = before.properties();
        this.accessControl = new AccessControlBuilder(before.accessControl());
        this.views = before.topicsImage().views();
        this.provenance = before.provenance();
        this.remoteLogs = new RemoteLogs.Builder(before.remoteLogs());
        this.links = before.links();
        this.owners = before.ownersBuilder();
    }

    void add(MetadataRecord record) {
        apply(record);
        if (!(record instanceof ImageHashed)) hasChanges = true;
    }

    private void apply(MetadataRecord record) {
        switch (record) {
            case ClusterCreated(String clusterId) -> {
                check(properties.clusterId().isEmpty(), "the cluster was already created");
                properties = properties.withClusterId(clusterId);
            }
            case NodeRegistered(var node) -> {
                check(!properties.removedNodes().contains(node.id()), "node " + node.id() + " was removed");
                mutableNodes().put(node.id(), node);
                unlock(lock -> lock.node() == node.id() && !lock.isValidFor(node));
                properties = properties.withUsedNodeId(node.id());
            }
            case NodeRemoved(int id) -> {
                check(
                        id < properties.nextNodeId()
                                && !properties.removedNodes().contains(id),
                        "there is no node " + id);
                mutableNodes().remove(id);
                unlock(lock -> lock.node() == id);
                properties = properties.withRemovedNode(id);
                removeConfigs(ConfigResource.broker(id));
            }
            case NodeIdAllocated(int id) -> {
                check(id >= properties.nextNodeId(), "node id " + id + " was already allocated");
                properties = properties.withUsedNodeId(id);
            }
            case VotersChanged(var voters) -> properties = properties.withVoters(voters);
            case MetadataRecord.TokenIdsSet(var ids) -> properties = properties.with(ids);
            case ImageHashed(long hash) -> verifyHash(hash);
            case TopicCreated(var id, var name) -> createTopic(id, name);
            case PartitionCreated(var id, int partition, var state) -> {
                var topic = mutableTopic(id);
                if (partition != topic.partitions().size())
                    throw new IllegalArgumentException("partition " + partition + " is not the next one");
                topic.partitions().add(state);
                addToTotals(id, partition, state);
            }
            case PartitionChanged(var id, int partition, var state) -> {
                var topic = mutableTopic(id);
                if (partition >= topic.partitions().size())
                    throw new IllegalArgumentException("there is no partition " + partition);
                removeFromTotals(id, partition, topic.partitions().set(partition, state));
                addToTotals(id, partition, state);
            }
            case MetadataRecord.SplitChanged(var id, var split) -> {
                var topic = mutableTopic(id);
                check(split.to() <= topic.partitions().size(), "a split has children that do not exist");
                topic.set(split).ifPresent(replaced -> hashSum -= ImageHash.ofSplit(id, replaced));
                hashSum += ImageHash.ofSplit(id, split);
            }
            case EpochsSkipped skipped -> changePartitions(skipped::applyTo);
            case Forked(var fork) -> {
                if (fork.id() != properties.forkId()) changePartitions(fork.skip()::applyTo);
                properties = properties.withFork(fork);
            }
            case TopicDeleted(var id) -> deleteTopic(id);
            case TopicTombstone(var id) -> deletedIds.add(id);
            case ViewCreated(var view) -> createView(view);
            case ViewDeleted(var id) -> {
                check(views.find(id).isPresent(), "there is no view " + id);
                deleteView(views.find(id).orElseThrow());
            }
            case ViewCreatorSet(var id, var creator) -> {
                check(views.find(id).isPresent(), "there is no view " + id);
                provenance = provenance.with(id, creator);
            }
            case DeadLetterSourcesSet(var id, var sources) -> {
                check(hasTopic(id), "there is no topic " + id);
                provenance = provenance.with(id, sources);
            }
            case RemoteLogSet(var partition, var log) -> {
                check(hasTopic(partition.topicId()), "there is no topic " + partition.topicId());
                remoteLogs.set(partition, log);
            }
            case LinkRecord link -> links = links.after(link);
            case StoreClockSet(var clock) -> remoteLogs.setClock(clock);
            case TopicFollowed(var id) -> {
                check(hasTopic(id) || views.find(id).isPresent(), "there is no topic " + id);
                remoteLogs.follow(id);
            }
            case MetadataRecord.TopicLockSet(var lock, boolean isHeld) -> {
                if (isHeld) remoteLogs.add(lock);
                else unlock(lock::equals);
            }
            case MetadataRecord.DeletionRecorded(var deletion) -> remoteLogs.add(deletion);
            case RestoringSet(boolean isRestoring) -> remoteLogs.setRestoring(isRestoring);
            case RecoveryIndexSet(long index) -> remoteLogs.setRecoveryIndex(index);
            case BackupAwaited(var topic, boolean isAwaited) -> remoteLogs.setAwaitingBackup(topic, isAwaited);
            case ConfigSet(var resource, var name, var value) ->
                changeConfigs(resource, settings -> settings.put(name, value));
            case ConfigUnset(var resource, var name) -> {
                changeConfigs(resource, settings -> settings.remove(name));
                owners.onConfigUnset(resource, name);
            }
            case MetadataRecord.OwnerSet(var object, var ownership) -> owners.set(object, ownership);
            case QuotaSet limit -> accessControl.setQuota(limit);
            case QuotaUnset(var entity, var name) -> {
                accessControl.unsetQuota(entity, name);
                owners.onQuotaUnset(entity, name, accessControl.build());
            }
            case DiskQuotaExceeded(var prefix, boolean isExceeded) ->
                accessControl.change(
                        access -> access.with(access.exceededDiskQuotas().with(prefix, isExceeded)));
            case ScramSet(var user, var credential) -> accessControl.setCredential(user, credential);
            case ScramUnset(var user) -> {
                accessControl.unsetCredential(user);
                owners.onScramUnset(user.name(), accessControl.build());
            }
            case AclAdded(var id, var acl) -> accessControl.addAcl(id, acl);
            case AclRemoved(var id) -> {
                var acl = accessControl.build().acls().byId().get(id);
                if (acl != null) owners.remove(OwnedObject.acl(acl));
                accessControl.removeAcl(id);
            }
            case DelegationTokenSet(var token) ->
                accessControl.change(access -> access.with(access.tokens().with(token)));
            case DelegationTokenRemoved(var id) ->
                accessControl.change(access -> access.with(access.tokens().without(id)));
            case MetadataRecord.SessionRevoked(var id, long expiryMs) ->
                accessControl.change(access -> access.with(access.revocations().with(id, expiryMs)));
            case MetadataRecord.SessionExpired(var id) ->
                accessControl.change(access -> access.with(access.revocations().without(id)));
            case MetadataRecord.AccessControlSet(var mode) -> accessControl.change(access -> access.with(mode));
            case MetadataRecord.UserFollowed(var name) -> accessControl.follow(name);
            case ProducerIdsAllocated allocated -> {
                long end = allocated.end();
                check(end > properties.nextProducerId(), "producer ids up to " + end + " were already allocated");
                properties = properties.withNextProducerId(end);
            }
            case FeatureLevelSet(var feature, short level) ->
                properties = properties.withFeatures(changedCopy(properties.features(), all -> {
                    if (level == 0) all.remove(feature);
                    else all.put(feature, level);
                }));
        }
    }

    /// A topic that was never created gets a tombstone, so that the objects which were copied for it are deleted.
    private void unlock(Predicate<TopicLock> hasEnded) {
        for (var lock : remoteLogs.unlock(hasEnded)) if (!hasTopic(lock.topic())) deletedIds.add(lock.topic());
    }

    private void changePartitions(UnaryOperator<PartitionState> change) {
        for (var topic : build().topics())
            for (int i = 0; i < topic.partitions().size(); i++)
                apply(new PartitionChanged(
                        topic.id(), i, change.apply(topic.partitions().get(i))));
    }

    private void addToTotals(Uuid topic, int partition, PartitionState state) {
        counts.add(state);
        hashSum += ImageHash.ofPartition(topic, partition, state);
    }

    private void removeFromTotals(Uuid topic, int partition, PartitionState state) {
        counts.remove(state);
        hashSum -= ImageHash.ofPartition(topic, partition, state);
    }

    private void verifyHash(long expected) {
        if (expected == ImageHashed.UNKNOWN_HASH) return;
        // the controller has just computed the hash of the image before
        long found = hasChanges ? build().hash() : before.hash();
        if (found != expected) throw new ImageMismatchException(index, expected, found);
    }

    /// The image after the records added so far. It shares mutable state with this builder, so only the image
    /// taken after the last record may be kept.
    ClusterImage build() {
        return new ClusterImage(
                index,
                properties,
                nodes == null ? before.nodeMap() : Collections.unmodifiableMap(nodes),
                buildTopics(),
                before.configMaps().with(changedConfigs, Map::isEmpty),
                accessControl.build(),
                remoteLogs.build(),
                links,
                owners.build(),
                settingsBytes());
    }

    private long settingsBytes() {
        long bytes = before.settingsBytes() + accessControl.addedBytes();
        for (var changed : changedConfigs.entrySet()) {
            var resource = changed.getKey();
            bytes += SettingsMemory.ofSettings(resource.name(), changed.getValue())
                    - SettingsMemory.ofSettings(resource.name(), before.config(resource));
        }
        return bytes;
    }

    @SuppressWarnings("ReferenceEquality") // images share the views and the provenance until they change
    private TopicsImage buildTopics() {
        var topics = changedTopics.isEmpty() && deletedIds.isEmpty()
                ? before.topicsImage()
                : before.topicsImage()
                        .with(
                                buildChangedTopics(),
                                deletedTopics.values(),
                                deletedIds,
                                new TopicsImage.Totals(counts.build(), hashSum));
        return views == topics.views() && provenance == topics.provenance() ? topics : topics.with(views, provenance);
    }

    private Collection<Topic> buildChangedTopics() {
        return changedTopics.values().stream().map(MutableTopic::build).toList();
    }

    private void createTopic(Uuid id, String name) {
        // for the second tombstone, see ClusterImage.wasDeletedBySource
        boolean isGoneForGood = deletedTopics.containsKey(id) && Collections.frequency(deletedIds, id) % 2 == 1;
        check(
                existingTopic(id).isEmpty() && !changedTopics.containsKey(id) && !isGoneForGood,
                "topic id " + id + " is already in use");
        checkNewName(name);
        createdNames.put(name, id);
        remoteLogs.unlock(lock -> lock.topic().equals(id));
        hashSum += ImageHash.ofTopic(id, name);
        changedTopics.put(id, new MutableTopic(new Topic(name, id, List.of())));
    }

    private void checkNewName(String name) {
        check(!createdNames.containsKey(name), "topic " + name + " already exists");
        check(views.find(name).isEmpty(), "view " + name + " already exists");
        before.topic(name)
                .ifPresent(existing ->
                        check(deletedTopics.containsKey(existing.id()), "topic " + name + " already exists"));
    }

    private void createView(TopicView view) {
        checkNewName(view.name());
        check(hasTopic(view.source()), "view " + view.name() + " has no source");
        check(views.find(view.id()).isEmpty(), "view id " + view.id() + " is already in use");
        views = views.with(view);
    }

    private void deleteView(TopicView view) {
        views = views.without(view);
        provenance = provenance.without(view.id());
        remoteLogs.removeTopic(view.id());
        owners.remove(OwnedObject.topic(view.name()));
    }

    private boolean hasTopic(Uuid id) {
        return changedTopics.containsKey(id) || existingTopic(id).isPresent();
    }

    private void deleteTopic(Uuid id) {
        var changed = changedTopics.remove(id);
        var existing = existingTopic(id);
        check(changed != null || existing.isPresent(), "there is no topic " + id);
        var last = changed != null ? changed.build() : existing.orElseThrow();
        var name = last.name();
        var partitions = last.partitions();
        for (var split : last.splits().all()) hashSum -= ImageHash.ofSplit(id, split);
        for (int i = 0; i < partitions.size(); i++) removeFromTotals(id, i, partitions.get(i));
        hashSum -= ImageHash.ofTopic(id, name);
        createdNames.remove(name, id);
        existing.ifPresent(topic -> deletedTopics.put(id, topic));
        deletedIds.add(id);
        provenance = provenance.without(id);
        remoteLogs.removeTopic(id);
        links = links.withoutTopic(id);
        owners.remove(OwnedObject.topic(name));
        views.ofSource(id).forEach(this::deleteView);
        removeConfigs(ConfigResource.topic(name));
    }

    private MutableTopic mutableTopic(Uuid id) {
        var topic = changedTopics.get(id);
        if (topic == null) {
            var existing = existingTopic(id).orElseThrow(() -> new IllegalArgumentException("there is no topic " + id));
            topic = new MutableTopic(existing);
            changedTopics.put(id, topic);
        }
        return topic;
    }

    private Optional<Topic> existingTopic(Uuid id) {
        return deletedTopics.containsKey(id) ? Optional.empty() : before.topic(id);
    }

    private void changeConfigs(ConfigResource resource, Consumer<Map<String, String>> change) {
        changedConfigs.put(
                resource, changedCopy(changedConfigs.getOrDefault(resource, before.config(resource)), change));
    }

    private void removeConfigs(ConfigResource resource) {
        changedConfigs.put(resource, Map.of());
    }

    private Map<Integer, Node> mutableNodes() {
        if (nodes == null) nodes = new LinkedHashMap<>(before.nodeMap());
        return nodes;
    }

    private static <K, V> Map<K, V> changedCopy(Map<K, V> map, Consumer<Map<K, V>> change) {
        var copy = new LinkedHashMap<>(map);
        change.accept(copy);
        return Collections.unmodifiableMap(copy);
    }

    private static void check(boolean condition, String message) {
        if (!condition) throw new IllegalArgumentException(message);
    }
}
