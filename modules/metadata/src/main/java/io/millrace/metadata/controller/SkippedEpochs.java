package io.millrace.metadata.controller;

import io.millrace.metadata.controller.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.EpochsSkipped;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// The records with which a controller skips the producer ids and epochs that an absent voter may know.
public final class SkippedEpochs {

    static final int MIN_EPOCH_GAP = 100;
    private static final int PRODUCER_IDS_PER_TERM = 1_000;

    /// More than a cluster allocates between two backups.
    private static final int PRODUCER_IDS_AFTER_BACKUP = 1_000_000;

    /// 2026-01-01 on the wall clock.
    private static final long ORIGIN_MS = 1_767_225_600_000L;

    /// Terms and epochs have 31 bits in Kafka's protocol, however wrong a clock is.
    private static final int MAX_CLOCK_SECONDS = 1 << 30;

    private SkippedEpochs() {}

    /// A counter that does not go back when a disk does.
    public static int clockSeconds(long wallMs) {
        return Math.clamp((wallMs - ORIGIN_MS) / 1_000, 0, MAX_CLOCK_SECONDS);
    }

    static PartitionState skip(PartitionState state, int minEpoch) {
        return new EpochsSkipped(MIN_EPOCH_GAP, minEpoch).applyTo(state);
    }

    /// Epochs and ids advance with the Raft term, so a later skip from the same image goes further.
    ///
    /// @param lastTerm the term of the last entry in `image`
    public static List<MetadataRecord> of(ClusterImage image, long lastTerm, long term) {
        var voters = image.properties().voters();
        if (voters.isEmpty() || !image.level().includes(ClusterLevel.VERIFIED_REPLICAS)) return List.of();
        int node = voters.getFirst();
        long termMs = ORIGIN_MS + term * 1_000;
        // the first block may move the cluster to its own range of ids
        var records = new ArrayList<>(ClusterRules.allocateProducerIds(image, new AllocateProducerIds(node), termMs)
                .records());
        long nextId = image.after(records, image.index()).properties().nextProducerId();
        records.add(new ProducerIdsAllocated(node, nextId + (term - lastTerm) * PRODUCER_IDS_PER_TERM));
        var skipped = new EpochsSkipped(MIN_EPOCH_GAP, Math.toIntExact(term));
        // a single record is committed for all partitions or for none
        if (image.level().includes(ClusterLevel.LARGE_CLUSTERS)) records.add(skipped);
        else records.addAll(new LeaderAndIsrRules(image).applyToAll((_, state) -> skipped.applyTo(state)));
        return records;
    }

    /// Skips the producer ids that the cluster of a newer backup may have used, and the epochs of `_schemas`, which
    /// makes the registry skip schema ids.
    static List<MetadataRecord> afterNewerBackup(ClusterImage image, StoreCommand.SkipIds command) {
        var records = new ArrayList<>(
                ClusterRules.allocateProducerIds(image, new AllocateProducerIds(command.node()), command.wallMs())
                        .records());
        long nextId = image.after(records, image.index()).properties().nextProducerId();
        records.add(new ProducerIdsAllocated(
                command.node(), Math.max(nextId, command.nextProducerId()) + PRODUCER_IDS_AFTER_BACKUP));
        int minEpoch = Math.max(RecoveredMetadata.EPOCH_GAP, clockSeconds(command.wallMs()));
        image.topic(TopicNameRules.SCHEMAS)
                .ifPresent(topic -> records.add(new MetadataRecord.PartitionChanged(
                        topic.id(), 0, skip(topic.partitions().getFirst(), minEpoch))));
        return records;
    }

    /// The first state of a partition that is added to a topic. If the topic has skipped epochs, an absent node may
    /// have a partition of the same number that the quorum has lost, and so may the object store.
    static PartitionState ofAdded(ClusterImage image, Topic topic, PartitionState state) {
        int epoch = topic.partitions().getFirst().leaderEpoch();
        boolean mayBeRestored = epoch >= RecoveredMetadata.EPOCH_GAP
                && image.remoteLogs().clock().nowMs() > 0;
        boolean mayExist = epoch >= MIN_EPOCH_GAP
                && image.level().includes(ClusterLevel.VERIFIED_REPLICAS)
                && !image.links().isReadOnly(topic.id())
                && (mayBeRestored || image.nodes().stream().anyMatch(Node::isFenced));
        return mayExist ? state.inEpoch(epoch) : state;
    }

    /// Whether the quorum may have lost the assignment of a replica to `node`, instead of moving the replica away: it
    /// has skipped epochs since `own`.
    public static boolean mayHaveLostReplica(ClusterImage own, ClusterImage current, int node) {
        for (var topic : own.topics()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                var before = topic.partitions().get(index);
                var now = current.partition(new PartitionId(topic.id(), index)).orElse(before);
                boolean isGone =
                        before.replicas().contains(node) && !now.replicas().contains(node);
                boolean isAddedAgain =
                        before.original().contains(node) && now.adding().contains(node);
                if ((isGone || isAddedAgain) && now.hasSkippedSince(before)) return true;
            }
        }
        return false;
    }

    /// Whether two committed images cannot be of the same log: `own` has entries that a quorum lost before it
    /// skipped.
    public static boolean haveDiverged(ClusterImage own, ClusterImage current) {
        boolean hasLaterIds =
                current.properties().nextProducerId() > own.properties().nextProducerId();
        if (current.index() <= own.index() && hasLaterIds) return true;
        return current.index() >= own.index()
                && current.knowsAllDeletions()
                && own.topics().stream()
                        .anyMatch(topic -> !current.wasDeleted(topic.id())
                                && current.topic(topic.id())
                                        .filter(now -> continues(topic, now))
                                        .isEmpty());
    }

    private static boolean continues(Topic earlier, Topic later) {
        var before = earlier.partitions();
        var after = later.partitions();
        return after.size() >= before.size()
                && IntStream.range(0, before.size())
                        .allMatch(
                                i -> after.get(i).leaderEpoch() >= before.get(i).leaderEpoch());
    }
}
