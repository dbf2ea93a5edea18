package io.millrace.sim.scenario;

import io.millrace.model.OffsetRange;
import io.millrace.sim.InvariantViolation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Every batch appended to a compacted log, including those that compaction has removed, and the values that a
/// consumer must see as a result.
final class KeyHistory {

    /// A record's key and value.
    ///
    /// @param key   null for none
    /// @param value null for a tombstone
    record KeyValue(@Nullable String key, @Nullable String value) {}

    /// The kind of a batch.
    enum Kind {
        PLAIN,
        TRANSACTIONAL,
        COMMIT,
        ABORT;

        boolean isMarker() {
            return this == COMMIT || this == ABORT;
        }
    }

    /// An appended batch. A transaction marker takes one offset, but has no records.
    record Batch(OffsetRange offsets, Kind kind, long producerId, int baseSequence, List<KeyValue> records) {}

    /// By base offset.
    private final TreeMap<Long, Batch> batches = new TreeMap<>();

    private long startOffset;

    /// Adds a batch before it is appended.
    void add(Kind kind, long producer, int sequence, List<KeyValue> records) {
        long first = endOffset();
        long end = first + Math.max(1, records.size());
        batches.put(first, new Batch(new OffsetRange(first, end), kind, producer, sequence, List.copyOf(records)));
    }

    /// The log start offset.
    long startOffset() {
        return startOffset;
    }

    /// Moves the log start offset to `newStart`.
    void setStartOffset(long newStart) {
        startOffset = newStart;
        batches.headMap(newStart).clear();
    }

    /// The log end offset.
    long endOffset() {
        return batches.isEmpty()
                ? startOffset
                : batches.lastEntry().getValue().offsets().end();
    }

    /// Removes everything from `foundEnd` on, which was truncated or lost. Its offsets are assigned again.
    void truncate(long foundEnd) {
        while (endOffset() > foundEnd && !batches.isEmpty()) batches.pollLastEntry();
        if (endOffset() != foundEnd)
            throw new InvariantViolation(
                    "R3", "the log ends at %d, which is not the end of a batch".formatted(foundEnd));
    }

    /// The last data batch of each producer.
    Map<Long, Batch> lastBatches() {
        var latest = new TreeMap<Long, Batch>();
        for (var batch : batches.values()) {
            if (batch.producerId() >= 0 && !batch.kind().isMarker()) latest.put(batch.producerId(), batch);
        }
        return latest;
    }

    /// The next sequence of a producer.
    int nextSequence(long producer) {
        var latest = lastBatches().get(producer);
        return latest == null ? 0 : latest.baseSequence() + latest.records().size();
    }

    /// The first offset of each transaction that is open at `end`, by producer id.
    Map<Long, Long> openTransactions(long end) {
        var open = new TreeMap<Long, Long>();
        for (var batch : batches.headMap(end).values()) {
            if (batch.kind() == Kind.TRANSACTIONAL) {
                open.putIfAbsent(batch.producerId(), batch.offsets().first());
            } else if (batch.kind().isMarker()) {
                open.remove(batch.producerId());
            }
        }
        return open;
    }

    /// The last stable offset: `committedEnd`, or the start of the first transaction that is open there.
    ///
    /// @param committedEnd the high watermark
    long lastStableOffset(long committedEnd) {
        return openTransactions(committedEnd).values().stream()
                .mapToLong(first -> first)
                .min()
                .orElse(committedEnd);
    }

    /// The end offset of the first batch that ends at or after `offset`; the log end offset when there is none.
    long batchEndFrom(long offset) {
        for (var batch : batches.values()) {
            if (batch.offsets().end() >= offset) return batch.offsets().end();
        }
        return endOffset();
    }

    /// `offset` rounded down to a batch boundary; the log start offset when there is no batch before it.
    long batchBoundaryBefore(long offset) {
        var last = batches.lowerEntry(offset);
        if (last == null) return startOffset;
        return last.getValue().offsets().end() <= offset
                ? last.getValue().offsets().end()
                : last.getKey();
    }

    /// The record that this producer appended at `offset`; null when there is none.
    @Nullable
    KeyValue recordAt(long offset, long producer) {
        var entry = batches.floorEntry(offset);
        if (entry == null) return null;
        var batch = entry.getValue();
        int index = (int) (offset - entry.getKey());
        return batch.producerId() == producer && index < batch.records().size()
                ? batch.records().get(index)
                : null;
    }

    /// The offset of the last record of each key before `end`, ignoring transactions that are open or
    /// aborted.
    Map<String, Long> lastOffsetByKey(long end) {
        var committed = committedBatches();
        var last = new LinkedHashMap<String, Long>();
        for (var batch : batches.values()) {
            boolean counts = batch.kind() == Kind.PLAIN
                    || committed.contains(batch.offsets().first());
            for (int i = 0; counts && i < batch.records().size(); i++) {
                var key = batch.records().get(i).key();
                long offset = batch.offsets().first() + i;
                if (key != null && offset < end) last.put(key, offset);
            }
        }
        return last;
    }

    /// Whether the record at `offset` is outside of transactions or in a committed one.
    boolean isCommitted(long offset) {
        var batch = batches.floorEntry(offset);
        return batch != null
                && (batch.getValue().kind() == Kind.PLAIN || committedBatches().contains(batch.getKey()));
    }

    /// The base offsets of the batches in committed transactions.
    private Set<Long> committedBatches() {
        var committed = new HashSet<Long>();
        var open = new HashMap<Long, List<Long>>();
        for (var batch : batches.values()) {
            if (batch.kind() == Kind.TRANSACTIONAL) {
                open.computeIfAbsent(batch.producerId(), _ -> new ArrayList<>())
                        .add(batch.offsets().first());
            } else if (batch.kind().isMarker()) {
                var ended = open.remove(batch.producerId());
                if (ended != null && batch.kind() == Kind.COMMIT) committed.addAll(ended);
            }
        }
        return committed;
    }
}
