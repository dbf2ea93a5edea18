package io.millrace.sim.cluster;

import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.cluster.TransactionModel.ProducerFields;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// The committed batches of a partition as they were appended, to compare with what an object or a fetch has.
final class CommittedLog {

    private final String name;
    private final boolean isCompacted;
    private final TreeMap<Long, RecordBatch> batches = new TreeMap<>();

    /// The batches of transactions without a marker, by producer id.
    private final Map<Long, List<RecordBatch>> undecided = new HashMap<>();

    /// The base offsets of the batches of aborted transactions.
    private final Set<Long> aborted = new HashSet<>();

    /// The offset of the last record of each key that a `read_committed` reader gets.
    private final Map<ByteBuffer, Long> lastOffsets = new HashMap<>();

    /// The highest start offset so far. Records before it may be erased from their batches.
    private long deletedEnd;

    CommittedLog(String name, boolean isCompacted) {
        this.name = name;
        this.isCompacted = isCompacted;
    }

    void onStartOffset(long offset) {
        deletedEnd = Math.max(deletedEnd, offset);
    }

    /// Adds the next batch.
    void add(RecordBatch batch) {
        batches.put(batch.baseOffset(), batch);
        if (batch.isMarker()) {
            var marker = TransactionMarker.parse(batch);
            for (var each : Objects.requireNonNullElse(undecided.remove(batch.producerId()), List.<RecordBatch>of())) {
                if (marker != null && marker.isCommit()) addKeys(each);
                else aborted.add(each.baseOffset());
            }
        } else if (batch.isTransactional()) {
            undecided
                    .computeIfAbsent(batch.producerId(), _ -> new ArrayList<>())
                    .add(batch);
        } else {
            addKeys(batch);
        }
    }

    private void addKeys(RecordBatch batch) {
        if (!isCompacted) return;
        for (var record : CompactedBatches.records(batch).values())
            if (record.key() != null) lastOffsets.merge(record.key(), record.offset(), Math::max);
    }

    /// Checks that `found` are the committed batches from `first` to `end`, but for what compaction may remove.
    ///
    /// @param where names the batches in a violation
    void checkRange(String invariant, String where, List<RecordBatch> found, long first, long end) {
        var byOffset = new HashMap<Long, RecordBatch>();
        long previousEnd = 0;
        for (var batch : found) {
            if (batch.baseOffset() < previousEnd)
                throw violation(invariant, where, "has overlapping batches at " + batch);
            checkCommitted(invariant, where, batch);
            byOffset.put(batch.baseOffset(), batch);
            previousEnd = batch.endOffset();
        }
        for (var original : between(first, end)) {
            var batch = byOffset.get(original.baseOffset());
            if (batch != null && batch.recordCount() == original.recordCount()) continue;
            var present = batch == null
                    ? Set.<Long>of()
                    : CompactedBatches.records(batch).keySet();
            for (var record : CompactedBatches.records(original).values())
                if (record.offset() >= first && !present.contains(record.offset()) && !isRemovable(original, record))
                    throw violation(invariant, where, "lacks the record at offset %d".formatted(record.offset()));
        }
    }

    /// Checks that a batch is the committed batch at its offset, or a compacted version of it.
    void checkCommitted(String invariant, String where, RecordBatch batch) {
        var original = batches.get(batch.baseOffset());
        if (original != null && original.bytes().equals(batch.bytes())) return;
        boolean isCompactedVersion = original != null
                && (isCompacted || CompactedBatches.differOnlyBefore(deletedEnd, original, batch))
                && batch.crc() == batch.computeCrc()
                && batch.partitionLeaderEpoch() == original.partitionLeaderEpoch()
                && ProducerFields.of(batch).equals(ProducerFields.of(original))
                && CompactedBatches.areCompatible(original, batch);
        if (!isCompactedVersion)
            throw violation(invariant, where, "has %s, but %s is committed".formatted(batch, original));
    }

    /// Whether compaction may remove a record of this batch.
    boolean isRemovable(RecordBatch batch, LogRecord record) {
        if (!isCompacted || isUndecided(batch)) return false;
        return batch.isControl()
                || isAborted(batch.baseOffset())
                || record.value() == null
                || lastOffsets.getOrDefault(record.key(), -1L) > record.offset();
    }

    /// Whether a batch belongs to a transaction without a committed marker.
    boolean isUndecided(RecordBatch batch) {
        var open = undecided.get(batch.producerId());
        return open != null && batch.isTransactional() && open.getFirst().baseOffset() <= batch.baseOffset();
    }

    boolean isAborted(long baseOffset) {
        return aborted.contains(baseOffset);
    }

    /// The batches with offsets from `first` to `end`, in order.
    Collection<RecordBatch> between(long first, long end) {
        if (first >= end) return List.of();
        var floor = batches.floorEntry(first);
        long base = floor != null && floor.getValue().endOffset() > first ? floor.getKey() : first;
        return batches.subMap(base, end).values();
    }

    long endOffset() {
        return batches.isEmpty() ? 0 : batches.lastEntry().getValue().endOffset();
    }

    boolean isCompacted() {
        return isCompacted;
    }

    InvariantViolation violation(String invariant, String where, String what) {
        return new InvariantViolation(invariant, "%s: %s %s".formatted(name, where, what));
    }
}
