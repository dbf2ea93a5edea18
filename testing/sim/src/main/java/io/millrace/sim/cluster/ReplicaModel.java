package io.millrace.sim.cluster;

import io.millrace.logdir.PartitionName;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.Partition;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.cluster.BatchLineage.BatchId;
import io.millrace.sim.host.Host;
import io.millrace.sim.host.HostProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The last known state of one replica, to compare with later states and with other replicas. It is kept while the
/// node is down, since the data is still on its disk.
final class ReplicaModel {

    /// A batch of this replica.
    ///
    /// @param endOffset the offset after its last record; compaction does not change it
    private record ReplicaBatch(BatchId batchId, long endOffset, RecordBatch content) {}

    private final Host host;
    private final int node;
    private final BatchLineage lineage;
    private final boolean isInPageCache;
    private final List<ReplicaBatch> batches = new ArrayList<>();
    private @Nullable HostProcess process;
    private @Nullable Partition partition;
    private @Nullable ReplicaLogReader logReader;
    private Path dir = ClusterNode.DATA_DIR;
    private int diskNumber = 1;
    private int repairCount;
    private boolean hasMovedAway;

    /// From where it has reported deleted records as missing, or -1. It leaves the ISR, and truncates its log there.
    private long repairOffset = -1;

    private boolean isTableCheckDue;
    private int committedBatches;

    /// The base offset of the last batch that any replica had committed when this one was last seen open.
    private long lastCommittedWhenOpen = -1;

    private boolean wasLeader;
    private long highWatermark;
    private long durableEnd;
    private long lostDurableEnd;
    private long lastStableOffset;
    private int lastMinInSync;
    private @Nullable ClusterImage lastImage;
    private int lastReplicaCount;

    /// @param isInPageCache whether records of the topic count as durable before they are synced
    ReplicaModel(Host host, BatchLineage lineage, boolean isInPageCache) {
        this.host = host;
        this.node = host.number();
        this.lineage = lineage;
        this.isInPageCache = isInPageCache;
    }

    int node() {
        return node;
    }

    /// The offset after the last record on its disk.
    long durableEnd() {
        return durableEnd;
    }

    /// Whether all records before `end` are on its disk, or were on the disk that it has lost.
    boolean wasDurable(long end) {
        return Math.max(durableEnd, lostDurableEnd) >= end;
    }

    /// Whether it has lost committed records with a disk, and has not fetched them again.
    boolean hasLostRecords(long committedEnd) {
        return durableEnd < Math.min(lostDurableEnd, committedEnd);
    }

    /// The partition that was last seen open, which may be closed by now.
    @Nullable
    Partition lastOpen() {
        return partition;
    }

    /// The last batch of this replica.
    @Nullable
    BatchId lastBatch() {
        return batches.isEmpty() ? null : batches.getLast().batchId();
    }

    /// Whether it has this batch, and therefore all before it, or had it until the records were deleted.
    boolean hasBatch(BatchId batchId) {
        if (partition != null && batchId.baseOffset() < localStart(partition)) return true;
        for (int i = batches.size() - 1; i >= 0 && batches.get(i).endOffset() > batchId.baseOffset(); i--) {
            if (batches.get(i).batchId().equals(batchId)) return true;
        }
        return false;
    }

    /// Whether it has the same records as the leader, all of them committed. Its log may start later, because an
    /// earlier leader may have deleted records without the others learning of it.
    boolean isEqualTo(ReplicaModel leader) {
        return !isDiskLost()
                && partition != null
                && leader.partition != null
                && highWatermark == partition.logEndOffset()
                && highWatermark == lastStableOffset
                && highWatermark == leader.partition.logEndOffset()
                && localStart(partition) >= localStart(leader.partition)
                && Objects.equals(lastBatchFrom(localStart(partition)), leader.lastBatchFrom(localStart(partition)));
    }

    /// Where the log on the disk starts. A tiered partition may start earlier, in the object store.
    private static long localStart(Partition replica) {
        return replica.tiers().local().startOffset();
    }

    /// The last batch, unless it is before the log start offset.
    private @Nullable BatchId lastBatchFrom(long start) {
        var last = lastBatch();
        return last == null || last.baseOffset() < start ? null : last;
    }

    /// Checks the current state of the replica.
    void onIteration(Partition current) {
        if (current != partition) onLogOpened(current);
        var lastCommitted = lineage.lastCommitted();
        if (lastCommitted != null) lastCommittedWhenOpen = lastCommitted.baseOffset();
        // after a restart, a node may not know how much of its log is durable
        durableEnd = Math.max(current.durableEnd(), Math.min(durableEnd, current.logEndOffset()));
        long previous = highWatermark;
        highWatermark = current.highWatermark();
        if (highWatermark < previous)
            throw new InvariantViolation(
                    "R5", "%s: the high watermark has decreased from %d".formatted(this, previous));
        if (highWatermark > current.durableEnd())
            throw new InvariantViolation("R5", this + ": the high watermark is after the durable end");
        checkLogStart(current);
        lineage.onPurged(current.reader().purgePoint().end());
        if (logReader != null) readNewBatches(current, logReader);
        checkLastStableOffset(current);
    }

    /// Checks the table of a compacted replica when it has caught up, after it was opened or out of sync.
    void checkTableIfDue(Partition current, long committedEnd) {
        if (!current.state().inSync().contains(node)) isTableCheckDue = true;
        else if (isTableCheckDue && highWatermark == committedEnd)
            isTableCheckDue = !TableCheck.run(node, current, host.disk(), dir, lineage);
    }

    void requestTableCheck() {
        isTableCheckDue = true;
    }

    boolean isTableCheckDue() {
        return isTableCheckDue;
    }

    /// Only leaders delete records. A replica whose log starts later than that of any leader has lost some (R9),
    /// unless they are in the object store (O3).
    private void checkLogStart(Partition current) {
        boolean mayDelete = wasLeader || current.isLeader();
        wasLeader = current.isLeader();
        if (mayDelete) lineage.onDeleted(current.logStartOffset());
        if (localStart(current) <= Math.max(lineage.deletedBefore(), lineage.uploadedEnd())) return;
        throw new InvariantViolation(
                lineage.uploadedEnd() > 0 ? "O3" : "R9",
                "%s starts at %d, but leaders have only deleted the records before %d, and uploaded those before %d"
                        .formatted(this, localStart(current), lineage.deletedBefore(), lineage.uploadedEnd()));
    }

    /// Finds out the current `min.insync.replicas`.
    ///
    /// @param image the cluster image of the event loop
    /// @return the value that applied to the last iteration, which may have started with a lower one
    int updateMinInSync(ClusterImage image, Partition current) {
        int previous = lastMinInSync;
        int replicaCount = current.state().original().size();
        // most iterations have the image of the previous one
        if (previous != Integer.MAX_VALUE && image == lastImage && replicaCount == lastReplicaCount) return previous;
        lastImage = image;
        lastReplicaCount = replicaCount;
        lastMinInSync = MinInSyncReplicas.of(image, current.topic(), replicaCount);
        return Math.min(previous, lastMinInSync);
    }

    /// The process crashed. The data on the disk stays.
    void onCrash(Partition current) {
        if (current != partition) return;
        durableEnd = Math.max(current.durableEnd(), durableEnd);
        checkLogStart(current);
    }

    /// The partition is offline, until its log is opened again.
    void onOffline(Partition offline) {
        if (offline == partition && wasLeader) lineage.onDeleted(offline.logStartOffset());
    }

    private void readNewBatches(Partition current, ReplicaLogReader reader) {
        // records before the start offset may differ from the leader's, and are about to be deleted
        long start = localStart(current);
        if (reader.endOffset() < current.logEndOffset()) {
            reader.readNewBatches(
                    host.disk(), current.logEndOffset(), batch -> addBatch(current, batch, reader.endOffset()));
        }
        // batches are committed atomically
        while (committedBatches < batches.size()
                && batches.get(committedBatches).endOffset() <= highWatermark) {
            var batch = batches.get(committedBatches++);
            if (batch.batchId().baseOffset() >= start) lineage.onCommitted(node, batch.batchId(), batch.content());
        }
    }

    /// Adds a new batch.
    ///
    /// @param endOffset the end offset of the previous batch
    private void addBatch(Partition current, RecordBatch batch, long endOffset) {
        // A full disk deletes segments without writing the start offset. If a part of such a segment is back, the
        // replica cannot know that the rest was deleted, and has to report it as missing.
        boolean followsDeletedRecords = batch.baseOffset() > endOffset
                && batch.baseOffset() <= lineage.deletedBefore()
                && current.hasCorruptRecords();
        if (followsDeletedRecords && repairOffset < 0) repairOffset = Math.max(endOffset, localStart(current));
        long start = followsDeletedRecords ? batch.baseOffset() : localStart(current);
        if (batch.baseOffset() > Math.max(endOffset, start) && !lineage.mayHaveGaps())
            throw new InvariantViolation(
                    "R9", "%s, but no records from %d to %s".formatted(this, Math.max(endOffset, start), batch));
        var added = lineage.add(node, batch, batch.baseOffset() <= start ? null : lastBatchFrom(start));
        batches.add(new ReplicaBatch(added, batch.endOffset(), batch));
    }

    /// Checks that the last stable offset does not decrease, and that no transaction before it is open (T2).
    private void checkLastStableOffset(Partition current) {
        long previous = lastStableOffset;
        lastStableOffset = current.lastStableOffset();
        long firstOpenOffset =
                lineage.transactions().firstOpenOffset(Math.max(current.logStartOffset(), localStart(current)));
        if (lastStableOffset < previous || lastStableOffset > Math.min(firstOpenOffset, highWatermark))
            throw new InvariantViolation(
                    "T2",
                    "%s; its last stable offset was %d, and the first open transaction is at %d"
                            .formatted(this, previous, firstOpenOffset));
    }

    /// The offset after the last record that is committed and that the node has reported as durable.
    private long durableCommittedEnd() {
        long durable = durableEnd;
        // the process may have died during a truncation, and others may have committed the truncated records since
        if (partition != null && process != host.process()) durable = Math.min(durable, partition.logEndOffset());
        // others may also commit them during a truncation; after a disk failure, the next start completes it
        boolean mayHaveTruncated = !wasLeader && (process == host.process() || repairCount < host.repairCount());
        for (int i = batches.size() - 1; i >= 0; i--) {
            var batch = batches.get(i);
            if (mayHaveTruncated && batch.batchId().baseOffset() > lastCommittedWhenOpen) continue;
            if (batch.endOffset() <= durable && lineage.isCommitted(batch.batchId())) return batch.endOffset();
        }
        return 0;
    }

    /// The partition is assigned to other nodes. The node deletes its files at some time, also if it becomes a
    /// replica again before it knows: then it starts anew.
    void onMovedAway() {
        hasMovedAway = true;
    }

    /// The log was opened or truncated. Checks that all records that the node had reported as durable are still
    /// there (R2), even after a power failure.
    private void onLogOpened(Partition opened) {
        // a failed sync may drop what is only in the page cache; such a replica must not be electable (R9)
        boolean mayLackRecords = isDiskLost() || (isInPageCache && repairCount < host.repairCount());
        mayLackRecords |= opened.logEndOffset() == repairOffset
                && !opened.state().inSync().contains(node);
        repairOffset = -1;
        // a replica that has missed a tombstone starts anew; it must not be electable either
        boolean mayStartAnew = hasMovedAway || durableCommittedEnd() < lineage.purgedEnd();
        if (!mayLackRecords && !mayStartAnew && opened.logEndOffset() < durableCommittedEnd())
            throw new InvariantViolation(
                    "R2",
                    "%s; its log now ends at %d, but had durable committed records up to %d"
                            .formatted(this, opened.logEndOffset(), durableCommittedEnd()));
        if (mayLackRecords) {
            lostDurableEnd = Math.max(lostDurableEnd, durableEnd);
            durableEnd = 0;
        }
        if (hasMovedAway) durableEnd = 0;
        hasMovedAway = false;
        isTableCheckDue = true;
        process = host.process();
        partition = opened;
        wasLeader = false;
        highWatermark = 0;
        lastStableOffset = 0;
        lastMinInSync = Integer.MAX_VALUE;
        batches.clear();
        committedBatches = 0;
        dir = opened.logDir()
                .resolve(new PartitionName(opened.topic(), opened.id().index()).directoryName());
        diskNumber = diskCount();
        repairCount = host.repairCount();
        logReader = new ReplicaLogReader(host.disk(), dir, localStart(opened));
    }

    /// Whether the node has lost the disk with this replica.
    boolean isDiskLost() {
        return diskNumber < diskCount();
    }

    /// How many disks have been where the replica was last opened.
    private int diskCount() {
        return dir.startsWith(Host.SECOND_DISK) ? host.diskCount() + host.secondDiskCount() - 1 : host.diskCount();
    }

    /// Whether the directory of the partition still exists, if the replica had durable records.
    boolean existsOnDisk() {
        // it may be moving to the other disk
        boolean exists = Stream.of(ClusterNode.DATA_DIR, Host.SECOND_DISK)
                .anyMatch(disk -> host.disk().hasDirectory(disk.resolve(dir.getFileName())));
        return hasMovedAway || durableEnd == 0 || isDiskLost() || exists;
    }

    @Override
    public String toString() {
        return "node %d has %s with end offset %d, durable end %d, high watermark %d, last stable offset %d"
                .formatted(
                        node,
                        partition,
                        partition == null ? 0 : partition.logEndOffset(),
                        durableEnd,
                        highWatermark,
                        lastStableOffset);
    }
}
