package io.millrace.sim.cluster;

import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.PartitionId;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.cluster.TransactionModel.ProducerFields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Every batch that any replica of a partition ever had, with its predecessor. It checks the log matching property
/// of Raft across all replicas.
///
/// Invariants: if two replicas have a batch with the same offset and leader epoch, the batches and all their
/// predecessors are equal (R4). Only one batch is ever committed at an offset (R3). In compacted topics, where
/// each node compacts by itself, the remaining records must be equal. The same holds for deleted records, which
/// each node erases by itself.
public final class BatchLineage {

    /// Identifies a batch: the leader of an epoch appends only one batch at an offset.
    record BatchId(long baseOffset, int leaderEpoch) {}

    /// @param hash           the checksum of all its bytes
    /// @param previous       the previous batch; null for the first batch of a replica, and in compacted topics
    /// @param producerFields its producer fields
    /// @param original       the batch as it was first seen
    private record BatchInfo(
            long hash, @Nullable BatchId previous, ProducerFields producerFields, RecordBatch original) {

        /// Whether `batch` can be a compacted version of this one.
        boolean canCompactTo(RecordBatch batch) {
            return ProducerFields.of(batch).equals(producerFields) && CompactedBatches.areCompatible(original, batch);
        }
    }

    private final PartitionId id;
    private final boolean isCompacted;
    private final Map<BatchId, BatchInfo> batches = new HashMap<>();
    private final TreeMap<Long, BatchId> committed = new TreeMap<>();
    private final TransactionModel transactions;
    private long deletedBefore;
    private long purgedEnd;
    private long uploadedEnd;
    private boolean isMirror;

    /// @param isCompacted whether replicas may have removed committed records by compaction
    BatchLineage(PartitionId id, boolean isCompacted) {
        this.id = id;
        this.isCompacted = isCompacted;
        this.transactions = new TransactionModel(id);
    }

    public boolean isCompacted() {
        return isCompacted;
    }

    /// A link skips offsets, so the checks of links find the records that a mirror lacks.
    void onMirrored() {
        isMirror = true;
    }

    boolean mayHaveGaps() {
        return isCompacted || isMirror;
    }

    /// Adds a batch of a replica, and compares it with that of other replicas.
    ///
    /// @param previous the previous batch in this replica; null if there is none
    BatchId add(int node, RecordBatch batch, @Nullable BatchId previous) {
        var batchId = new BatchId(batch.baseOffset(), batch.partitionLeaderEpoch());
        var added = new BatchInfo(hash(batch), isCompacted ? null : previous, ProducerFields.of(batch), batch);
        // the markers with which a mirror skips a gap may take the offsets of batches that were never committed
        if (isMirror && batch.isControl() && !isCommitted(batchId)) batches.remove(batchId);
        var first = batches.putIfAbsent(batchId, added);
        if (first == null) return batchId;
        if (first.hash() != added.hash() && !mayBecome(first, batch)) {
            throw new InvariantViolation(
                    "R4", "node %d has a different batch in %s at %s".formatted(node, id, batchId));
        }
        if (first.previous() != null
                && added.previous() != null
                && !added.previous().equals(first.previous())) {
            throw new InvariantViolation(
                    "R4",
                    "node %d has %s before %s in %s, but another node has %s"
                            .formatted(node, added.previous(), batchId, id, first.previous()));
        }
        return batchId;
    }

    /// Whether compaction or the erasure of deleted records explains the difference. A mirror may get a batch that
    /// its source has erased, before it deletes these records itself.
    private boolean mayBecome(BatchInfo known, RecordBatch batch) {
        if (isCompacted) return known.canCompactTo(batch);
        return known.canCompactTo(batch)
                && CompactedBatches.differOnlyBefore(
                        isMirror ? Long.MAX_VALUE : deletedBefore, known.original(), batch);
    }

    private static long hash(RecordBatch batch) {
        var crc = new CRC32C();
        crc.update(batch.bytes());
        return crc.getValue();
    }

    /// The high watermark of a node has passed this batch.
    ///
    /// @param batch as that node has it
    void onCommitted(int node, BatchId batchId, RecordBatch batch) {
        var first = committed.putIfAbsent(batchId.baseOffset(), batchId);
        if (first != null && !first.equals(batchId)) {
            throw new InvariantViolation(
                    "R3",
                    "node %d has committed %s in %s, but %s was committed before".formatted(node, batchId, id, first));
        }
        var info = batches.get(batchId);
        if (first != null || info == null) return;
        // each leader of a mirror copies what is not committed yet, and the source may compact it in between
        if (isMirror && isCompacted) {
            info = new BatchInfo(hash(batch), null, info.producerFields(), batch);
            batches.put(batchId, info);
        }
        // a mirror may get a batch that compaction has emptied, whose transaction has ended
        if (info.original().recordCount() > 0 || info.original().isControl())
            transactions.onCommitted(batchId.baseOffset(), info.producerFields());
    }

    /// Whether any node knows that this batch is committed.
    boolean isCommitted(BatchId batchId) {
        return batchId.equals(committed.get(batchId.baseOffset()));
    }

    /// A leader has deleted the records before this offset, by retention or DeleteRecords.
    void onDeleted(long before) {
        deletedBefore = Math.max(deletedBefore, before);
    }

    /// The highest log start offset of any leader. Followers must not delete more.
    public long deletedBefore() {
        return deletedBefore;
    }

    /// The controller has committed this remote log.
    public void onRemoteLog(RemoteLog remote) {
        onDeleted(remote.startOffset());
        uploadedEnd = Math.max(uploadedEnd, remote.endOffset());
    }

    /// The highest end of any remote log; 0 if the partition was never tiered.
    long uploadedEnd() {
        return uploadedEnd;
    }

    /// A replica has purged tombstones or markers up to this offset.
    void onPurged(long end) {
        purgedEnd = Math.max(purgedEnd, end);
    }

    /// How far any replica has purged.
    long purgedEnd() {
        return purgedEnd;
    }

    /// The committed batches from a base offset on, as they were appended, in order.
    public List<RecordBatch> committedFrom(long offset) {
        return committed.tailMap(offset).values().stream()
                .flatMap(batchId -> Stream.ofNullable(batches.get(batchId)))
                .map(BatchInfo::original)
                .toList();
    }

    /// The size of all batches from an offset on that any replica has ever had.
    long bytesFrom(long offset) {
        return batches.values().stream()
                .map(BatchInfo::original)
                .filter(batch -> batch.endOffset() > offset)
                .mapToLong(RecordBatch::sizeBytes)
                .sum();
    }

    /// The transactions in the committed batches.
    TransactionModel transactions() {
        return transactions;
    }

    /// The last committed batch; null if there is none.
    @Nullable
    BatchId lastCommitted() {
        return committed.isEmpty() ? null : committed.lastEntry().getValue();
    }

    /// Whether a replica has had this batch, or a version that compaction has changed, and no other batch is
    /// committed at its offset.
    public boolean contains(RecordBatch batch) {
        var batchId = new BatchId(batch.baseOffset(), batch.partitionLeaderEpoch());
        var known = batches.get(batchId);
        return known != null
                && committed.getOrDefault(batch.baseOffset(), batchId).equals(batchId)
                && (known.hash() == hash(batch) || mayBecome(known, batch));
    }

    /// What remains when all replicas are told to truncate.
    BatchLineage truncatedTo(long end) {
        var kept = new BatchLineage(id, isCompacted);
        for (var batchId : committed.headMap(end).values()) {
            kept.batches.put(batchId, Objects.requireNonNull(batches.get(batchId)));
            kept.onCommitted(
                    -1, batchId, Objects.requireNonNull(batches.get(batchId)).original());
        }
        kept.deletedBefore = deletedBefore;
        kept.purgedEnd = purgedEnd;
        kept.isMirror = true;
        kept.uploadedEnd = uploadedEnd;
        return kept;
    }
}
