package io.millrace.sim.cluster;

import io.millrace.config.ConfigValues;
import io.millrace.config.LayeredServerConfig;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.request.EffectiveConfig;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.Host;
import io.millrace.sim.store.SimBucket;
import io.millrace.sim.store.StoreRequest;
import io.millrace.store.ObjectBody;
import io.millrace.tiering.access.ObjectKeys;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks the invariants of the object store, O1 to O8. It sees every cluster image, every replica, and every
/// change of the bucket.
final class TieringChecker implements InvariantChecker.Listener, SimBucket.Observer {

    private record Entry(TieredPartition partition, TieredReplicas replicas) {}

    private final SimBucket bucket;
    private final EffectiveConfig configs;
    private final Map<PartitionId, Entry> entries = new LinkedHashMap<>();

    /// The checksum of every object of a partition that was ever sent.
    private final Map<String, Integer> checksums = new HashMap<>();

    /// Up to where [#checkStart] has checked each partition.
    private final Map<PartitionId, Long> checkedStarts = new HashMap<>();

    private ClusterImage image = ClusterImage.EMPTY;

    TieringChecker(SimBucket bucket, LayeredServerConfig settings) {
        this.bucket = bucket;
        this.configs = new EffectiveConfig(1, settings);
    }

    @Override
    public void onImage(ClusterImage newest) {
        image = newest;
        for (var entry : entries.values()) entry.partition().onImage(image);
    }

    @Override
    public void onReplica(Host host, Partition replica, @Nullable BatchLineage lineage) {
        var entry = entries.get(replica.id());
        if (entry == null) {
            if (TopicNameRules.isInternal(replica.topic())) return;
            var partition = new TieredPartition(replica.id(), replica.topic(), replica.state(), lineage, bucket);
            partition.onImage(image);
            entry = new Entry(partition, new TieredReplicas(partition));
            entries.put(replica.id(), entry);
        }
        entry.replicas().onReplica(host, replica);
        if (lineage != null && lineage.deletedBefore() > checkedStarts.getOrDefault(replica.id(), 0L))
            checkStart(entry.partition(), lineage);
    }

    @Override
    public void onDormant(int node, DormantReplica replica) {
        var entry = entries.get(replica.id());
        if (entry != null) entry.replicas().onDormant(node, replica);
    }

    /// A topic that sets `retention.bytes` keeps that many bytes, or loses its objects when its tiering is
    /// switched off. Its clients delete nothing, and cannot check this.
    private void checkStart(TieredPartition partition, BatchLineage lineage) {
        long start = lineage.deletedBefore();
        checkedStarts.put(partition.id(), start);
        var own = image.config(ConfigResource.topic(partition.topic()));
        if (!own.containsKey(TopicSettings.RETENTION_BYTES.name())) return;
        long limit = ConfigValues.of(own).get(TopicSettings.RETENTION_BYTES);
        boolean wasSwitched = own.containsKey(TopicSettings.REMOTE_STORAGE.name());
        if ((wasSwitched && start <= partition.uploadedEnd()) || (limit >= 0 && lineage.bytesFrom(start) >= limit))
            return;
        throw partition
                .log()
                .violation(
                        "R1",
                        "the start at " + start,
                        "leaves %d bytes, with %s".formatted(lineage.bytesFrom(start), own));
    }

    @Override
    public void onPut(StoreRequest request, byte[] bytes) {
        if (!request.key().startsWith(ObjectKeys.TOPICS)) return;
        int checksum = ObjectBody.of(bytes).crc32c();
        if (checksums.computeIfAbsent(request.key(), _ -> checksum) != checksum)
            throw new InvariantViolation("O1", request + " changes an object");
        if (StoredLog.hasBatches(request.key())) partitionOf(request).onUpload(request, StoredLog.batchesOf(bytes));
    }

    @Override
    public void onDelete(StoreRequest request) {
        if (request.key().startsWith(ObjectKeys.TOPICS))
            partitionOf(request).onDelete(request, image.remoteLogs().clock().backupMs());
    }

    private TieredPartition partitionOf(StoreRequest request) {
        return entries.values().stream()
                .map(Entry::partition)
                .filter(partition -> request.key().startsWith(ObjectKeys.prefix(partition.id())))
                .findFirst()
                .orElseThrow(() -> new InvariantViolation("O1", request + " belongs to no partition"));
    }

    /// The partitions of the topics that exist and may be tiered.
    List<TieredPartition> partitions() {
        return entries.values().stream()
                .map(Entry::partition)
                .filter(partition -> !partition.isDeleted())
                .toList();
    }

    /// Whether every partition has a leader, and all its replicas are in the ISR.
    boolean haveFullIsrs() {
        return partitions().stream()
                .map(TieredPartition::state)
                .allMatch(state -> state.hasLeader() && state.inSync().containsAll(state.replicas()));
    }

    /// What is left to do when faults and clients have stopped; empty if the store has all records and nothing
    /// else.
    Optional<String> unfinishedWork() {
        if (bucket.hasLateRequests()) return Optional.of("requests are on their way");
        return entries.values().stream()
                .flatMap(entry ->
                        unfinishedWork(entry)
                                .map(work -> "%s %s: %s".formatted(entry.partition(), work, entry.replicas()))
                                .stream())
                .findFirst();
    }

    private Optional<String> unfinishedWork(Entry entry) {
        var partition = entry.partition();
        var orphans = new TreeSet<>(bucket.keys(ObjectKeys.prefix(partition.id())));
        orphans.removeAll(partition.namedKeys());
        if (!orphans.isEmpty()) return Optional.of("has the orphans " + orphans);
        if (partition.isDeleted()) return Optional.empty();
        if (!entry.replicas().areInSync()) return Optional.of("is not in sync");
        var settings = configs.topicValues(image, partition.topic());
        if (!settings.get(TopicSettings.REMOTE_STORAGE))
            return partition.remote().objects() == null ? Optional.empty() : Optional.of("still has objects");
        boolean isUploaded = Math.max(partition.remote().endOffset(), partition.startOffset())
                >= entry.replicas().endOffset();
        return isUploaded || settings.get(TopicSettings.REMOTE_COPY_DISABLE)
                ? Optional.empty()
                : Optional.of("is not uploaded");
    }

    /// Compares the replicas of partitions with unclean elections with the store, when no work is unfinished.
    void checkLossyReplicas() {
        for (var entry : entries.values())
            if (entry.partition().lineage() == null && !entry.partition().isDeleted())
                entry.replicas().checkFiles();
    }
}
