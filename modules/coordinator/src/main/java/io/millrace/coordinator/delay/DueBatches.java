package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.Confirmed;
import io.millrace.coordinator.delay.DelayLogEntry.Delivered;
import io.millrace.coordinator.delay.DelaySchedule.Delivery;
import io.millrace.coordinator.delay.InFlightBatch.State;
import io.millrace.coordinator.delay.TargetPartition.DueRecord;
import io.millrace.model.record.DelayProducers;
import io.millrace.model.record.LogRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The batches in which records are delivered, from the decision until they are committed in their topics.
final class DueBatches {

    /// So many batches at a time are read from the log again before they are sent. Each has up to a megabyte.
    private static final int MAX_REREAD = 8;

    /// The records of a partition stay in memory for so many attempts.
    private static final int ATTEMPTS_FROM_MEMORY = 3;

    private final long logId;
    private final ChunkIndex chunks;
    private final LoadedRecords loaded;

    /// In the order of their decisions.
    private final Set<InFlightBatch> batches = new LinkedHashSet<>();

    /// Those whose [Delivered] entry is committed, by the offset of the entry.
    private final Map<Long, InFlightBatch> committed = new HashMap<>();

    /// The partitions for which a batch may have to be sent.
    private final Set<TargetPartition> unsent = new LinkedHashSet<>();

    private final List<Long> confirmations = new ArrayList<>();
    private int rereading;

    /// @param logId identifies the log among all logs of the cluster
    DueBatches(long logId, ChunkIndex chunks, LoadedRecords loaded) {
        this.logId = logId;
        this.chunks = chunks;
        this.loaded = loaded;
    }

    /// Begins to deliver these records.
    ///
    /// @param endOffset the end of the log
    Delivered begin(TargetPartition target, List<DueRecord> due, long endOffset) {
        if (!target.batches.hasProducer()) target.batches.setProducer(producerAt(endOffset));
        var entry = entry(target, due.stream().map(DueRecord::offset).toList());
        var records = due.stream().map(DueRecord::record).toList();
        boolean areWhole = due.getFirst().isWhole();
        if (!areWhole) loaded.release(records);
        add(target, entry, areWhole ? records : null, records.getFirst().timestampMs());
        return entry;
    }

    private static Delivered entry(TargetPartition target, List<Long> offsets) {
        int sequence = target.batches.takeSequences(offsets.size());
        return new Delivered(target.id, target.batches.producerId(), sequence, offsets);
    }

    /// Another one for each leader, since a leader does not know up to which sequence number its predecessor came.
    private long producerAt(long endOffset) {
        long hash = (logId ^ endOffset) * 0x9E3779B97F4A7C15L;
        return DelayProducers.id(hash ^ (hash >>> 32));
    }

    private InFlightBatch add(TargetPartition target, Delivered entry, @Nullable List<LogRecord> records, long dueMs) {
        int codec = chunks.codecOf(target, entry.offsets().getFirst());
        var batch = new InFlightBatch(target, entry, records, dueMs, codec);
        batches.add(batch);
        target.batches.add(batch);
        return batch;
    }

    /// The next entry of the log. If it has the same records as an earlier one, it replaces that one. See [Delivered]
    /// for which batches of earlier leaders may be missing in their topics.
    ///
    /// @param writtenMs when it was written, and its records were due
    void onCommitted(long offset, TargetPartition target, Delivered entry, long writtenMs) {
        var batch = target.batches.find(entry.offsets().getFirst());
        if (batch == null) {
            if (target.batches.isFull()) remove(target.batches.all().getFirst());
            batch = add(target, entry, null, writtenMs);
        }
        committed.remove(batch.delivery().entryOffset());
        batch.onCommitted(offset, entry);
        committed.put(offset, batch);
        unsent.add(target);
    }

    /// The batches of these entries are in their topics, and so are those before them.
    void onConfirmed(Confirmed entry) {
        for (long offset : entry.offsets()) {
            var batch = committed.get(offset);
            // null if this leader has confirmed it
            if (batch != null) batch.target.batches.upTo(batch).forEach(this::remove);
        }
    }

    private void remove(InFlightBatch batch) {
        committed.remove(batch.delivery().entryOffset());
        batches.remove(batch);
        batch.target.batches.remove(batch);
    }

    /// Everything that earlier leaders have committed is known. Their batches may be in the topics or not.
    void onReplayed() {
        for (var batch : batches) batch.target.batches.beginRetry();
    }

    /// The batches to write to their topics now. Each needs an outcome: [#confirm], [#onFailed] or
    /// [#onUnknownProducer].
    List<Delivery> takeUnsent(long nowMs) {
        if (unsent.isEmpty()) return List.of();
        var taken = new ArrayList<Delivery>();
        unsent.removeIf(target -> target.batches.pausedUntilMs() <= nowMs && takeUnsent(target, taken));
        return taken;
    }

    /// Whether all were taken.
    private boolean takeUnsent(TargetPartition target, List<Delivery> taken) {
        for (var batch : target.batches.sendable()) {
            if (batch.records() == null) {
                if (rereading == MAX_REREAD) return false;
                rereading++;
            }
            batch.state = State.SENT;
            taken.add(batch.delivery());
        }
        return true;
    }

    /// The batch has an outcome. Null if it is not in flight.
    private @Nullable InFlightBatch onOutcome(Delivery delivery) {
        if (delivery.records() == null) rereading--;
        var batch = committed.get(delivery.entryOffset());
        if (batch == null) return null;
        batch.state = State.COMMITTED;
        unsent.add(batch.target);
        return batch;
    }

    /// The batch is committed in its topic, or the topic was deleted.
    void confirm(Delivery delivery) {
        var batch = onOutcome(delivery);
        if (batch == null) return;
        remove(batch);
        release(batch);
        batch.target.batches.onDelivered(batch);
        confirmations.add(delivery.entryOffset());
    }

    private void release(InFlightBatch batch) {
        var records = batch.records();
        if (records != null) loaded.release(records);
    }

    /// The batch could not be written, and is sent again later.
    ///
    /// @return the partition if it is unavailable for longer: its records should not be in memory; else null
    @Nullable
    TargetPartition onFailed(Delivery delivery, long nowMs) {
        var batch = onOutcome(delivery);
        if (batch == null) return null;
        var target = batch.target;
        target.batches.beginRetry();
        // those behind it were refused because of it
        if (!target.batches.isFirst(batch) || target.batches.pause(nowMs) < ATTEMPTS_FROM_MEMORY) return null;
        for (var other : target.batches.all()) {
            release(other);
            other.dropRecords();
        }
        return target;
    }

    /// The partition does not know the previous batches of the producer, so the records have to be written with a
    /// new producer id.
    ///
    /// @param endOffset the end of the log
    /// @return an entry to write to the log; null if the batch is only behind an earlier batch that has failed
    @Nullable
    Delivered onUnknownProducer(Delivery delivery, long endOffset) {
        var batch = onOutcome(delivery);
        if (batch == null) return null;
        var target = batch.target;
        target.batches.beginRetry();
        if (!target.batches.isFirst(batch)) return null;
        batch.state = State.DECIDED;
        target.batches.setProducer(producerAt(endOffset));
        return entry(target, delivery.entry().offsets());
    }

    /// What has to be written to the log, so that the next leader does not repeat these deliveries; null for
    /// nothing.
    @Nullable
    Confirmed takeConfirmations() {
        if (confirmations.isEmpty()) return null;
        var taken = new Confirmed(confirmations);
        confirmations.clear();
        return taken;
    }

    /// The first offset that is needed to send the batches again; `Long.MAX_VALUE` if there are none.
    long firstNeededOffset() {
        long first = Long.MAX_VALUE;
        for (var batch : committed.values()) {
            first = Math.min(first, batch.delivery().entryOffset());
            for (long offset : batch.delivery().entry().offsets()) first = Math.min(first, offset);
        }
        return first;
    }

    /// When a batch can be sent again after a pause; [LogChunk#NEVER] for none.
    long nextRetryMs(long nowMs) {
        long next = LogChunk.NEVER;
        for (var target : unsent) {
            long pausedUntilMs = target.batches.pausedUntilMs();
            if (pausedUntilMs > nowMs) next = Math.min(next, pausedUntilMs);
        }
        return next;
    }

    /// When the first record of the oldest batch was due; [LogChunk#NEVER] for none.
    long firstDueMs() {
        return batches.isEmpty() ? LogChunk.NEVER : batches.iterator().next().dueMs;
    }
}
