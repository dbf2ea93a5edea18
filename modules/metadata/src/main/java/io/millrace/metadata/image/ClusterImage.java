package io.millrace.metadata.image;

import io.millrace.config.ConfigValues;
import io.millrace.config.GroupSettings;
import io.millrace.config.OwnTopicPolicy;
import io.millrace.model.PartitionId;
import io.millrace.model.PersistentTreeMap;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.Ownership;
import io.millrace.model.record.HonouredHeaders;
import io.millrace.model.record.ProducerIdRanges;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// An immutable snapshot of the cluster metadata at one index of the metadata log: nodes, topics, partitions,
/// configs, quotas and ACLs.
///
/// A request uses one image from start to end, and so sees consistent metadata. Successive images share the parts
/// that did not change. Images with the same index have the same contents and the same [#hash] on all nodes;
/// [AccessControlImage#firstCredential] is no part of the contents.
///
/// Collections returned by an image are unmodifiable and in no particular order.
public final class ClusterImage {

    public static final ClusterImage EMPTY = new ClusterImage(
            0,
            ClusterProperties.NONE,
            Map.of(),
            TopicsImage.NONE,
            BucketMap.empty(),
            AccessControlImage.NONE,
            RemoteLogs.NONE,
            Links.NONE,
            PersistentTreeMap.empty(),
            0);

    private final long index;
    private final ClusterProperties properties;
    private final Map<Integer, Node> nodes;
    private final TopicsImage topics;
    private final BucketMap<ConfigResource, Map<String, String>> configs;
    private final AccessControlImage accessControl;
    private final RemoteLogs remoteLogs;
    private final Links links;
    private final PersistentTreeMap<OwnedObject, Ownership> owners;
    private final long settingsBytes;

    /// The result of [#hash]; null until it is needed. Threads that compute it at the same time get the same value.
    private @Nullable Long hash;

    /// Null until it is needed. Threads may compute it at the same time; the list is immutable.
    private @Nullable List<ConfigResource> groupsOrderedByKey;

    /// Null until it is needed, like [#groupsOrderedByKey].
    private @Nullable Queues queues;

    ClusterImage(
            long index,
            ClusterProperties properties,
            Map<Integer, Node> nodes,
            TopicsImage topics,
            BucketMap<ConfigResource, Map<String, String>> configs,
            AccessControlImage accessControl,
            RemoteLogs remoteLogs,
            Links links,
            PersistentTreeMap<OwnedObject, Ownership> owners,
            long settingsBytes) {
        this.index = index;
        this.properties = properties;
        this.nodes = nodes;
        this.topics = topics;
        this.configs = configs;
        this.accessControl = accessControl;
        this.remoteLogs = remoteLogs;
        this.links = links;
        this.owners = owners;
        this.settingsBytes = settingsBytes;
    }

    /// Applies `records` and returns the new image; `newIndex` is the index of the last record.
    ///
    /// @throws IllegalArgumentException when a record contradicts this image, which means that the records do not
    ///                                  follow it in the metadata log
    /// @throws ImageMismatchException when a hash in the log shows that the controller had a different image
    public ClusterImage after(List<MetadataRecord> records, long newIndex) {
        var next = new ClusterImageBuilder(this, newIndex);
        records.forEach(next::add);
        return next.build();
    }

    /// The records that build this image from [#EMPTY], for a snapshot. Their order depends on the contents alone.
    public List<MetadataRecord> records() {
        return ImageRecords.of(this);
    }

    /// A hash of the contents, without the index. The first call is expensive, see [ImageHash].
    public long hash() {
        var known = hash;
        if (known == null) hash = known = ImageHash.of(this);
        return known;
    }

    /// An equal image that shares the memory of equal topics and settings with `other`. The first call for images that
    /// were built apart compares all partitions.
    public ClusterImage sharing(ClusterImage other) {
        var sharedTopics = topics.sharing(other.topics);
        var sharedConfigs = configs.sharing(other.configs);
        return new ClusterImage(
                index,
                properties,
                nodes,
                sharedTopics,
                sharedConfigs,
                accessControl,
                remoteLogs,
                links,
                owners,
                settingsBytes);
    }

    /// Takes no time.
    public PartitionCounts partitionCounts() {
        return topics.totals().counts();
    }

    /// The heap of all settings, quotas, passwords and ACLs, by [SettingsMemory]. Takes no time.
    public long settingsBytes() {
        return settingsBytes;
    }

    /// About how many objects [#hash] has to read: all but the topics and their partitions. Takes no time.
    public int objectCount() {
        return configs.size()
                + owners.size()
                + topics.views().all().size()
                + topics.tombstones().all().size()
                + provenance().deadLetterTopics().size()
                + accessControl.quotas().size()
                + accessControl.scramCredentials().size()
                + accessControl.acls().byId().size()
                + accessControl.delegationTokens().size()
                + accessControl.revokedSessions().size()
                + remoteLogs.size()
                + links.size();
    }

    /// The difference to an earlier image of the same cluster.
    public ImageDelta deltaSince(ClusterImage earlier) {
        return ImageDelta.between(earlier, this);
    }

    /// Only the [ImageDelta#configs] of [#deltaSince].
    public Collection<ConfigResource> configsChangedSince(ClusterImage earlier) {
        return ImageDelta.configs(earlier, this);
    }

    /// The index in the metadata log that this image corresponds to; 0 before the first record.
    public long index() {
        return index;
    }

    /// Empty before the cluster is created.
    public String clusterId() {
        return properties.clusterId();
    }

    /// The feature level, which decides what the controller may write to the metadata log.
    public ClusterLevel level() {
        return properties.level();
    }

    public ClusterProperties properties() {
        return properties;
    }

    public AccessControlImage accessControl() {
        return accessControl;
    }

    /// What partitions have in the object store.
    public RemoteLogs remoteLogs() {
        return remoteLogs;
    }

    public Links links() {
        return links;
    }

    /// The objects that cluster files with an owner have declared.
    public PersistentTreeMap<OwnedObject, Ownership> owners() {
        return owners;
    }

    /// Whether this cluster has assigned a producer id that Kafka or an older release may have assigned too.
    public boolean hasAssignedSharedId(long producerId) {
        long next = properties.nextProducerId();
        return producerId >= 0 && producerId < (ProducerIdRanges.isShared(next) ? next : links.sharedProducerIdsEnd());
    }

    public Optional<Topic> topic(String name) {
        return topics.findByName(name);
    }

    public Optional<Topic> topic(Uuid id) {
        return topics.findById(id);
    }

    /// Empty if the topic or the partition does not exist.
    public Optional<PartitionState> partition(PartitionId id) {
        return topic(id.topicId()).flatMap(topic -> topic.partition(id.index()));
    }

    public Collection<Topic> topics() {
        return topics.all();
    }

    /// A topic that clients can read: a topic, or a view as a topic with the partitions of its source. Nodes keep no
    /// logs of a view, so everything else is done with [#topic].
    public Optional<Topic> readableTopic(String name) {
        var topic = topic(name);
        return topic.isPresent() ? topic : view(name).map(view -> view.asTopic(this));
    }

    /// See [#readableTopic(String)].
    public Optional<Topic> readableTopic(Uuid id) {
        var topic = topic(id);
        return topic.isPresent() ? topic : view(id).map(view -> view.asTopic(this));
    }

    /// A topic that share groups can consume: a topic, or a view if the feature level allows that.
    public Optional<Topic> shareableTopic(String name) {
        return level().includes(ClusterLevel.SHARED_VIEWS) ? readableTopic(name) : topic(name);
    }

    /// See [#shareableTopic(String)].
    public Optional<Topic> shareableTopic(Uuid id) {
        return level().includes(ClusterLevel.SHARED_VIEWS) ? readableTopic(id) : topic(id);
    }

    /// All topics and views; see [#readableTopic(String)].
    public Collection<Topic> readableTopics() {
        if (views().isEmpty()) return topics();
        var all = new ArrayList<>(topics());
        for (var view : views()) all.add(view.asTopic(this));
        return Collections.unmodifiableList(all);
    }

    /// The name of a topic or a view with which `name` would [collide][TopicNameRules#collide].
    public Optional<String> findCollision(String name) {
        return topics.findCollision(name);
    }

    /// The id of the topic that has the records of a readable topic: of a view, the source. Other ids stay.
    public Uuid sourceId(Uuid topic) {
        return view(topic).map(TopicView::source).orElse(topic);
    }

    /// Whether a topic gets its records from another cluster, by a link or from backups.
    public boolean isCopy(Uuid topicId) {
        return links().isReadOnly(topicId) || remoteLogs().followed().contains(topicId);
    }

    public Optional<TopicView> view(String name) {
        return topics.views().find(name);
    }

    public Optional<TopicView> view(Uuid id) {
        return topics.views().find(id);
    }

    public Collection<TopicView> views() {
        return topics.views().all();
    }

    /// The views of a topic.
    public List<TopicView> viewsOf(Uuid topic) {
        return topics.views().ofSource(topic);
    }

    public Provenance provenance() {
        return topics.provenance();
    }

    /// True if every client has the same rights in both images; it may be false nevertheless. Takes no time.
    @SuppressWarnings("ReferenceEquality") // images share these parts until they change
    public boolean hasSameRights(ClusterImage other) {
        return accessControl.acls() == other.accessControl.acls()
                && accessControl.mode() == other.accessControl.mode()
                && accessControl.scramCredentials() == other.accessControl.scramCredentials()
                && topics.views() == other.topics.views()
                && provenance() == other.provenance();
    }

    /// Whether a topic with this id was deleted; only the last 10,000 deleted ids are kept.
    public boolean wasDeleted(Uuid id) {
        return topic(id).isEmpty() && topics.tombstones().count(id) > 0;
    }

    /// Whether a read-only cluster has deleted a topic only because its source had, so that the topic may come back.
    /// Each such deletion leaves two tombstones: this cluster's and the source's.
    public boolean wasDeletedBySource(Uuid id) {
        return wasDeleted(id) && topics.tombstones().count(id) % 2 == 0;
    }

    /// Whether [#wasDeleted] is true for every topic that was ever deleted.
    public boolean knowsAllDeletions() {
        return topics.tombstones().all().size() < Tombstones.MAX_SIZE;
    }

    public Optional<Node> node(int id) {
        return Optional.ofNullable(nodes.get(id));
    }

    /// Whether this process of a node is registered.
    public boolean hasIncarnation(int id, Uuid incarnation) {
        return node(id).filter(node -> node.incarnation().equals(incarnation)).isPresent();
    }

    public boolean isOnlyVoter(int node) {
        return properties.voters().equals(List.of(node));
    }

    /// Whether a node is registered, or was removed.
    public boolean hasEverHadNode(int id) {
        return node(id).isPresent() || properties().removedNodes().contains(id);
    }

    public Collection<Node> nodes() {
        return nodes.values();
    }

    /// The nodes that may hold replicas: all but the dedicated controllers.
    public List<Node> brokers() {
        return nodes().stream().filter(node -> node.roles().isBroker()).toList();
    }

    /// What the settings of a topic mean, as far as no default of a node has a part in that.
    public OwnTopicPolicy ownPolicy(String topic) {
        return OwnTopicPolicy.ofOwn(config(ConfigResource.topic(topic)));
    }

    /// The delivery headers that have an effect in a topic. Only coordinators know all readers of a topic, so its
    /// queues are taken to be the groups with its name, and those that its retention waits for.
    public HonouredHeaders honouredHeaders(String topic) {
        var policy = ownPolicy(topic);
        boolean hasPriorities = Stream.concat(Stream.of(topic), policy.consumers().stream())
                .anyMatch(group -> ConfigValues.of(config(ConfigResource.Kind.GROUP, group))
                        .get(GroupSettings.SHARE_PRIORITY));
        return new HonouredHeaders(policy.allowsDelays(), policy.hasTimeToLive(), hasPriorities);
    }

    /// Whether there is a topic of this name that has grown in key order.
    public boolean hasSplits(String topic) {
        return topic(topic).filter(found -> !found.splits().isEmpty()).isPresent();
    }

    /// The settings of a resource itself, as text by name; without inherited values and defaults. Those of a topic
    /// are for code that stores or copies them; other code asks [#ownPolicy] or a [TopicPolicy].
    public Map<String, String> config(ConfigResource resource) {
        return configs.getOrDefault(resource, Map.of());
    }

    /// See [#config(ConfigResource)].
    public Map<String, String> config(ConfigResource.Kind kind, String name) {
        return config(new ConfigResource(kind, name));
    }

    /// The resources that have settings of their own.
    public Collection<ConfigResource> configuredResources() {
        return configs.keySet();
    }

    /// Only the first call looks at all resources.
    public Queues queues() {
        var known = queues;
        if (known != null) return known;
        known = new Queues(this);
        queues = known;
        return known;
    }

    /// The share groups that deliver in the order of keys. Only the first call looks at all resources.
    public List<ConfigResource> groupsOrderedByKey() {
        var groups = groupsOrderedByKey;
        if (groups != null) return groups;
        groups = List.copyOf(configs.keySet().stream()
                .filter(resource -> resource.kind() == ConfigResource.Kind.GROUP)
                .filter(group -> ConfigValues.of(config(group))
                        .get(GroupSettings.SHARE_ORDER)
                        .equals("key"))
                .toList());
        groupsOrderedByKey = groups;
        return groups;
    }

    OwnersBuilder ownersBuilder() {
        return new OwnersBuilder(owners);
    }

    TopicsImage topicsImage() {
        return topics;
    }

    Map<Integer, Node> nodeMap() {
        return nodes;
    }

    BucketMap<ConfigResource, Map<String, String>> configMaps() {
        return configs;
    }

    @Override
    public String toString() {
        return "ClusterImage[index=%d, cluster=%s, nodes=%d, topics=%d]"
                .formatted(index, clusterId(), nodes.size(), topics.all().size());
    }
}
