package io.millrace.metadata.controller;

import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.history.EpochGaps;
import io.millrace.metadata.history.Forks;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Fork;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.EpochsSkipped;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// The records with which a controller skips the producer ids and epochs that a lost history may have used, below
/// [ClusterLevel#RECORDED_HISTORY]. From then on, [Forks] does that.
public final class SkippedEpochs {

    private static final int PRODUCER_IDS_PER_TERM = 1_000;

    /// More than a cluster allocates between two backups.
    private static final int PRODUCER_IDS_AFTER_BACKUP = 1_000_000;

    /// Terms and epochs have 31 bits in Kafka's protocol, however wrong a clock is.
    private static final int MAX_CLOCK_SECONDS = 1 << 30;

    private SkippedEpochs() {}

    /// A counter that does not go back when a disk does. A clock beyond its range is taken for wrong: at its
    /// limit, the counter would never tell two skips apart again.
    public static int clockSeconds(long wallMs) {
        long elapsedMs = wallMs - Forks.ORIGIN_MS;
        if (elapsedMs / 1_000 > MAX_CLOCK_SECONDS) return Forks.gapForImplausibleTime(elapsedMs);
        return Math.clamp(elapsedMs / 1_000, 0, MAX_CLOCK_SECONDS);
    }

    static PartitionState skip(PartitionState state, int minEpoch) {
        return new EpochsSkipped(EpochGaps.PARTIAL_START, minEpoch).applyTo(state);
    }

    /// Epochs and ids advance with the Raft term, so a later skip from the same image goes further.
    ///
    /// @param lastTerm the term of the last entry in `image`
    public static List<MetadataRecord> of(ClusterImage image, long lastTerm, long term) {
        var voters = image.properties().voters();
        if (voters.isEmpty() || !image.level().includes(ClusterLevel.VERIFIED_REPLICAS)) return List.of();
        int node = voters.getFirst();
        long termMs = Forks.ORIGIN_MS + term * 1_000;
        // the first block may move the cluster to its own range of ids
        var records = new ArrayList<>(ClusterRules.allocateProducerIds(image, new AllocateProducerIds(node), termMs)
                .records());
        long nextId = image.after(records, image.index()).properties().nextProducerId();
        records.add(new ProducerIdsAllocated(node, nextId + (term - lastTerm) * PRODUCER_IDS_PER_TERM));
        var skipped = new EpochsSkipped(EpochGaps.PARTIAL_START, Math.toIntExact(term));
        // a single record is committed for all partitions or for none
        if (image.level().includes(ClusterLevel.LARGE_CLUSTERS)) records.add(skipped);
        else records.addAll(new LeaderAndIsrRules(image).applyToAll((_, state) -> skipped.applyTo(state)));
        return records;
    }

    /// Skips the producer ids that a lost history may have used, and makes the registry skip schema ids: by the
    /// cause of the fork, or else by the epoch of `_schemas`.
    static List<MetadataRecord> afterRollback(ClusterImage image, StoreCommand.SkipIds command) {
        var lossy = Forks.markLossy(image, Fork.Cause.ROLLBACK);
        if (command.nextProducerId() < History.of(image).firstProducerId()) return lossy;
        var records = new ArrayList<>(
                ClusterRules.allocateProducerIds(image, new AllocateProducerIds(command.node()), command.wallMs())
                        .records());
        long nextId = image.after(records, image.index()).properties().nextProducerId();
        records.add(new ProducerIdsAllocated(
                command.node(), Math.max(nextId, command.nextProducerId()) + PRODUCER_IDS_AFTER_BACKUP));
        if (History.isRecorded(image)) {
            records.addAll(lossy);
            return records;
        }
        int minEpoch = Math.max(EpochGaps.RESTORE, clockSeconds(command.wallMs()));
        image.topic(TopicNameRules.SCHEMAS)
                .ifPresent(topic -> records.add(new MetadataRecord.PartitionChanged(
                        topic.id(), 0, skip(topic.partitions().getFirst(), minEpoch))));
        return records;
    }

    /// What the start of a node does to every partition. The disk of the only voter may be from a snapshot, so it
    /// skips all epochs that other nodes may know.
    static UnaryOperator<PartitionState> onRegistered(ClusterImage image, int node, long nowMs) {
        boolean skips = image.isOnlyVoter(node)
                && image.nodes().size() > 1
                && image.level().includes(ClusterLevel.VERIFIED_REPLICAS)
                && !History.isRecorded(image);
        return state -> skips && !state.awaitsLeaderAfterRecovery() ? skip(state, clockSeconds(nowMs)) : state;
    }
}
