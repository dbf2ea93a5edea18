package io.millrace.sim.cluster;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.PartitionId;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.store.SimBucket;
import io.millrace.sim.store.StoreRequest;
import io.millrace.sim.workload.mix.TieredWorkloads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Follows the remote log of one partition through the cluster images, and compares its objects with the batches
/// that were committed (O1, O2, O4).
///
/// A partition with unclean elections has no [BatchLineage], since its replicas may commit different batches at
/// one offset. There, a batch counts as committed once a manifest has it.
final class TieredPartition {

    /// When manifests named an object, by the clock of the store in the images.
    private record Lifetime(long namedMs, long droppedMs) {}

    private static final long NOT_DROPPED = Long.MAX_VALUE;

    private final PartitionId id;
    private final String topic;
    private final @Nullable BatchLineage lineage;
    private final CommittedLog log;
    private final StoredLog stored;
    private final Map<String, Lifetime> lifetimes = new HashMap<>();
    private RemoteLog remote = RemoteLog.NONE;
    private PartitionState state;
    private long uploadedEnd;
    private boolean isDeleted;

    /// @param lineage null if the partition has unclean elections
    TieredPartition(
            PartitionId id, String topic, PartitionState state, @Nullable BatchLineage lineage, SimBucket bucket) {
        this.id = id;
        this.topic = topic;
        this.state = state;
        this.lineage = lineage;
        this.log = new CommittedLog(toString(), lineage != null && lineage.isCompacted());
        this.stored = new StoredLog(id, toString(), bucket);
    }

    void onImage(ClusterImage image) {
        if (isDeleted) return;
        long clockMs = image.remoteLogs().clock().nowMs();
        isDeleted = image.wasDeleted(id.topicId());
        state = image.partition(id).orElse(state);
        var before = remote;
        remote = image.remoteLogs().of(id);
        if (remote.equals(before)) return;
        if (!isDeleted) checkPointer(before);
        if (!isDeleted && lineage != null) lineage.onRemoteLog(remote);
        uploadedEnd = Math.max(uploadedEnd, remote.endOffset());
        if (Objects.equals(remote.objects(), before.objects())) return;
        stored.read(remote.objects());
        updateLifetimes(clockMs);
        if (remote.hasRecords()) checkBatches(stored.batches());
    }

    private void checkPointer(RemoteLog before) {
        var objects = remote.objects();
        if (remote.version() < before.version()
                || remote.startOffset() < before.startOffset()
                || (objects != null
                        && remote.endOffset() < before.endOffset()
                        && remote.version() == before.version() + 1))
            throw log.violation("O2", "the remote log", "goes back from %s to %s".formatted(before, remote));
        if (objects != null && objects.offsets().first() > remote.startOffset())
            throw log.violation("O2", "the remote log", "has no objects at its start: " + remote);
    }

    private void updateLifetimes(long clockMs) {
        var named = stored.keys();
        lifetimes.replaceAll((key, lifetime) -> named.contains(key) || lifetime.droppedMs() != NOT_DROPPED
                ? lifetime
                : new Lifetime(lifetime.namedMs(), clockMs));
        for (var key : named) {
            if (lifetimes
                            .computeIfAbsent(key, _ -> new Lifetime(clockMs, NOT_DROPPED))
                            .droppedMs()
                    != NOT_DROPPED) throw log.violation("O4", "the manifest", "names the dropped object " + key);
        }
    }

    private void checkBatches(List<RecordBatch> batches) {
        if (lineage == null) adoptNew(batches);
        log.onStartOffset(remote.startOffset());
        if (remote.endOffset() > log().endOffset())
            throw log.violation(
                    "O1", "the store", "ends at %d, after the committed records".formatted(remote.endOffset()));
        log.checkRange("O2", "the store", batches, remote.startOffset(), remote.endOffset());

        if (!log.isCompacted()) return;
        var both = new ArrayList<>(batches);
        both.addAll(log.between(remote.endOffset(), Long.MAX_VALUE));
        var all = List.copyOf(log.between(0, Long.MAX_VALUE));
        TableCheck.compare(
                this + " in the store",
                new KeyTable(both, remote.startOffset(), Long.MAX_VALUE),
                new KeyTable(all, remote.startOffset(), Long.MAX_VALUE));
    }

    private void adoptNew(List<RecordBatch> batches) {
        int epoch = 0;
        for (var batch : batches) {
            if (batch.baseOffset() > log.endOffset() || batch.partitionLeaderEpoch() < epoch)
                throw log.violation("O2", "the store", "does not continue with " + batch);
            if (batch.baseOffset() == log.endOffset()) log.add(batch);
            epoch = batch.partitionLeaderEpoch();
        }
    }

    /// A node uploads these batches, which no manifest names yet.
    void onUpload(StoreRequest request, List<RecordBatch> batches) {
        if (lineage == null) return;
        log.onStartOffset(remote.startOffset());
        for (var batch : batches) {
            log().checkCommitted("O1", request.toString(), batch);
            if (log.isUndecided(batch))
                throw log.violation("O1", request.toString(), "has an open transaction: " + batch);
        }
    }

    /// Neither the newest image nor the newest backup may name an object that is deleted.
    ///
    /// @param backupMs the clock of the store in the image of the newest backup
    void onDelete(StoreRequest request, long backupMs) {
        var lifetime = lifetimes.get(request.key());
        if (lifetime == null) return;
        if (lifetime.droppedMs() == NOT_DROPPED)
            throw log.violation("O4", request.toString(), "deletes an object of the manifest");
        if (lifetime.namedMs() <= backupMs && backupMs <= lifetime.droppedMs())
            throw log.violation(
                    "O4",
                    request.toString(),
                    "deletes an object that the backup of %d ms may name: %s".formatted(backupMs, lifetime));
    }

    /// The committed batches, up to the present.
    CommittedLog log() {
        if (lineage != null) lineage.committedFrom(log.endOffset()).forEach(log::add);
        return log;
    }

    /// Null if the partition has unclean elections.
    @Nullable
    BatchLineage lineage() {
        return lineage;
    }

    /// The highest start offset that any leader has had.
    long startOffset() {
        return lineage == null ? remote.startOffset() : lineage.deletedBefore();
    }

    /// The highest end that the remote log has had.
    long uploadedEnd() {
        return uploadedEnd;
    }

    /// The offset of a committed record, or the end if there is none.
    long randomOffset(SplittableRandom random) {
        long end = log().endOffset();
        return startOffset() < end ? random.nextLong(startOffset(), end) : end;
    }

    /// The keys of the manifest and of all objects that it names.
    Set<String> namedKeys() {
        return stored.keys();
    }

    PartitionId id() {
        return id;
    }

    String topic() {
        return topic;
    }

    RemoteLog remote() {
        return remote;
    }

    PartitionState state() {
        return state;
    }

    boolean isDeleted() {
        return isDeleted;
    }

    /// Whether other topics have its name before or after it.
    boolean sharesName() {
        return isDeleted || topic.equals(TieredWorkloads.RECREATED_TOPIC);
    }

    @Override
    public String toString() {
        return topic + "-" + id.index();
    }
}
