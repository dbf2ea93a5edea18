package io.millrace.metadata.image;

import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.AclRemoved;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenRemoved;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.ImageHashed;
import io.millrace.metadata.image.MetadataRecord.NodeIdAllocated;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.NodeRemoved;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.MetadataRecord.QuotaUnset;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.MetadataRecord.ScramUnset;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.MetadataRecord.ViewDeleted;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Generates random but consistent metadata records: the history of a cluster.
final class RandomCluster {

    private final Random random;
    private ClusterImage image = ClusterImage.EMPTY.after(List.of(new ClusterCreated("drawn")), 1);
    private final List<MetadataRecord> history = new ArrayList<>(List.of(new ClusterCreated("drawn")));

    RandomCluster(long seed) {
        this.random = new Random(seed);
    }

    /// All records so far.
    List<MetadataRecord> history() {
        return List.copyOf(history);
    }

    ClusterImage image() {
        return image;
    }

    /// Adds some consistent records, and returns them.
    List<MetadataRecord> step() {
        var records = draw();
        history.addAll(records);
        image = image.after(records, image.index() + 1);
        return records;
    }

    private List<MetadataRecord> draw() {
        return switch (random.nextInt(14)) {
            case 0, 1, 2 -> newTopic();
            case 3 -> anyTopic() == null ? newTopic() : List.of(new TopicDeleted(anyId()));
            case 4, 5 -> anyTopic() == null ? newTopic() : changedTopic();
            case 6 -> nodes();
            case 7 ->
                List.of(
                        random.nextInt(3) == 0
                                ? new ConfigUnset(resource(), word())
                                : new ConfigSet(resource(), word(), text()));
            case 8 ->
                List.of(
                        random.nextInt(3) == 0
                                ? new QuotaUnset(entity(), word())
                                : new QuotaSet(entity(), word(), random.nextDouble()),
                        new DiskQuotaExceeded(word(), random.nextBoolean()));
            case 9 ->
                List.of(
                        random.nextInt(3) == 0
                                ? new ScramUnset(user())
                                : new ScramSet(user(), new ScramCredential(text(), text(), text(), random.nextInt())));
            case 10 ->
                List.of(
                        random.nextInt(3) == 0
                                        && !image.accessControl().acls().byId().isEmpty()
                                ? new AclRemoved(image.accessControl()
                                        .acls()
                                        .byId()
                                        .keySet()
                                        .iterator()
                                        .next())
                                : new AclAdded(uuid(), acl()));
            case 11 -> delegationToken();
            case 12 -> anyTopic() == null ? newTopic() : views();
            default ->
                List.of(
                        new ProducerIdsAllocated(
                                random.nextInt(5), image.properties().nextProducerId() + 1 + random.nextInt(5000)),
                        new FeatureLevelSet(word(), (short) random.nextInt(3)));
        };
    }

    private List<MetadataRecord> delegationToken() {
        var existing =
                image.accessControl().delegationTokens().keySet().stream().findFirst();
        if (existing.isPresent() && random.nextInt(3) == 0) return List.of(new DelegationTokenRemoved(existing.get()));
        var times = new DelegationToken.Times(random.nextLong(), random.nextLong(), random.nextLong());
        var id = random.nextBoolean() ? uuid() : existing.orElseGet(this::uuid);
        return List.of(new DelegationTokenSet(new DelegationToken(id, word(), text(), List.of(text()), times)));
    }

    private List<MetadataRecord> views() {
        var existing = List.copyOf(image.views());
        if (!existing.isEmpty() && random.nextInt(3) == 0)
            return List.of(new ViewDeleted(
                    existing.get(random.nextInt(existing.size())).id()));
        var id = uuid();
        return List.of(new ViewCreated(
                new TopicView("view-" + id, id, anyId(), TopicViewTest.filter("tag = '" + text() + "'"))));
    }

    private Acl acl() {
        return new Acl(
                new ResourcePattern(ResourceType.TOPIC, text(), random.nextBoolean()),
                "User:" + word(),
                "*",
                Operation.WRITE,
                Permission.ALLOW);
    }

    private List<MetadataRecord> nodes() {
        var known = image.nodes().stream().map(Node::id).sorted().toList();
        return switch (random.nextInt(known.isEmpty() ? 3 : 4)) {
            case 0 -> List.of(new NodeIdAllocated((int) image.properties().nextNodeId() + random.nextInt(3)));
            case 1 -> List.of(new VotersChanged(random.nextBoolean() ? List.of() : List.of(1, random.nextInt(9))));
            case 2 -> List.of(new NodeRegistered(node()), new ImageHashed(ImageHashed.UNKNOWN_HASH));
            default -> List.of(new NodeRemoved(known.get(random.nextInt(known.size()))));
        };
    }

    private List<MetadataRecord> newTopic() {
        var records = new ArrayList<MetadataRecord>();
        var id = uuid();
        records.add(new TopicCreated(id, "topic-" + id));
        for (int i = 0; i <= random.nextInt(5); i++) records.add(new PartitionCreated(id, i, state()));
        if (random.nextBoolean()) records.add(new ConfigSet(ConfigResource.topic("topic-" + id), word(), text()));
        return records;
    }

    private List<MetadataRecord> changedTopic() {
        var topic = image.topic(anyId()).orElseThrow();
        int count = topic.partitions().size();
        return List.of(
                new PartitionChanged(topic.id(), random.nextInt(count), state()),
                new PartitionCreated(topic.id(), count, state()));
    }

    private @Nullable Topic anyTopic() {
        var all = List.copyOf(image.topics());
        return all.isEmpty() ? null : all.get(random.nextInt(all.size()));
    }

    private Uuid anyId() {
        var topic = anyTopic();
        if (topic == null) throw new AssertionError("there is no topic");
        return topic.id();
    }

    private PartitionState state() {
        int leader = random.nextInt(5);
        return new PartitionState(
                List.of(leader, leader + 1),
                List.of(leader),
                random.nextBoolean() ? List.of() : List.of(leader + 1),
                leader,
                random.nextInt(1 << 20),
                random.nextInt(),
                random.nextBoolean() ? ReplicaMove.NONE : new ReplicaMove(List.of(leader), List.of(leader)));
    }

    private Node node() {
        var endpoints = List.of(new Endpoint("PLAINTEXT", text(), 1 + random.nextInt(65535), "PLAINTEXT"));
        var standing = List.of(NodeState.values()).get(random.nextInt(3));
        int id = random.nextInt(5);
        while (image.properties().removedNodes().contains(id)) id++;
        return new Node(id, uuid(), uuid(), random.nextBoolean() ? "" : word(), endpoints, standing);
    }

    private ConfigResource resource() {
        return List.of(
                        ConfigResource.group(word()),
                        ConfigResource.ALL_BROKERS,
                        ConfigResource.broker(random.nextInt(9)))
                .get(random.nextInt(3));
    }

    private QuotaEntity entity() {
        var parts = new TreeMap<String, String>();
        parts.put("user", word());
        if (random.nextBoolean()) parts.put("client-id", "");
        return new QuotaEntity(parts);
    }

    private ScramUser user() {
        return new ScramUser(word(), random.nextBoolean() ? "SCRAM-SHA-256" : "SCRAM-SHA-512");
    }

    private Uuid uuid() {
        return new Uuid(random.nextLong(), random.nextLong());
    }

    private String word() {
        return List.of("anna", "bela", "cili", "dora").get(random.nextInt(4));
    }

    private String text() {
        return List.of("", "x", "größer", "日本", "😀", "a,b,c").get(random.nextInt(6)) + random.nextInt(100);
    }
}
