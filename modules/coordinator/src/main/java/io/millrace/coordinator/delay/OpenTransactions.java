package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.coordinator.delay.DelayLogEntry.TransactionEnded;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The records for one partition that wait for the end of their transaction.
final class OpenTransactions {

    /// The delayed records of one batch.
    static final class OpenBatch {

        final OffsetRange offsets;
        private final short epoch;

        /// When the first of them is due.
        long dueMs = LogChunk.NEVER;

        private OpenBatch(short epoch, OffsetRange offsets) {
            this.epoch = epoch;
            this.offsets = offsets;
        }
    }

    private final Map<Long, List<OpenBatch>> byProducer = new LinkedHashMap<>();
    private @Nullable OpenBatch last;

    boolean isEmpty() {
        return byProducer.isEmpty();
    }

    void add(SourceBatch source, OffsetRange offsets) {
        var batch = new OpenBatch(source.epoch(), offsets);
        last = batch;
        byProducer.computeIfAbsent(source.producerId(), _ -> new ArrayList<>()).add(batch);
    }

    /// One of the records that were added last is due at this time.
    void isDueAt(long dueMs) {
        if (last != null) last.dueMs = Math.min(last.dueMs, dueMs);
    }

    /// Removes the records of a transaction that has ended.
    List<OpenBatch> end(long producer, int firstLaterEpoch) {
        var ended = new ArrayList<OpenBatch>();
        removeIf(producer, batch -> {
            if (batch.epoch >= firstLaterEpoch) return false;
            ended.add(batch);
            return true;
        });
        return ended;
    }

    /// These records do not wait for the end of their transaction any more.
    void remove(OffsetRange offsets) {
        for (long producer : List.copyOf(byProducer.keySet()))
            removeIf(producer, batch -> batch.offsets.equals(offsets));
    }

    private void removeIf(long producer, Predicate<OpenBatch> condition) {
        var open = byProducer.get(producer);
        if (open == null) return;
        open.removeIf(condition);
        if (open.isEmpty()) byProducer.remove(producer);
    }

    /// The offsets of all of them.
    LongStream offsets() {
        return byProducer.values().stream()
                .flatMap(List::stream)
                .flatMapToLong(batch -> LongStream.range(batch.offsets.first(), batch.offsets.end()));
    }

    /// What aborts all of them.
    List<TransactionEnded> abortAll(PartitionId target) {
        var ended = new ArrayList<TransactionEnded>();
        byProducer.forEach((producer, batches) -> {
            int lastEpoch =
                    batches.stream().mapToInt(batch -> batch.epoch).max().orElseThrow();
            ended.add(new TransactionEnded(target, producer, lastEpoch + 1, false, false));
        });
        return ended;
    }
}
