package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.Confirmed;
import io.millrace.coordinator.delay.DelayLogEntry.Delivered;
import io.millrace.coordinator.delay.DelayLogEntry.Discarded;
import io.millrace.coordinator.delay.DelayLogEntry.Purged;
import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.coordinator.delay.DelayLogEntry.Swept;
import io.millrace.coordinator.delay.DelayLogEntry.TransactionEnded;
import io.millrace.coordinator.delay.TargetPartition.DueRecord;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.delay.PageCollector;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The delayed records of one partition of `__delayed_records`, as they follow from its log. Decides which are
/// delivered when.
///
/// Only records that are due within [LoadedRecords#LOOKAHEAD_MS] are in memory. Of the others there are two bytes,
/// and the time when the first one of each part of the log is due; then that part is read.
///
/// What holds after every method:
/// 1. The state follows from the committed entries of the log, apart from what is in memory or being sent, and from
///    what is old enough to be forgotten.
/// 2. A record is delivered only by a committed [Delivered] entry, which says in which batch. So a leader that
///    does not know whether the batch was written sends the same batch again, and the topic recognizes it.
/// 3. A batch that its producer has sent before neither adds records nor cancels any.
public final class DelaySchedule {

    /// For so long a batch is recognized if its producer sends it again.
    public static final long RECOGNIZED_MS = ChunkIndex.KEPT_MS;

    /// Larger records and batches, without compression, are in memory only while they are stored, read or sent.
    public static final long MAX_SMALL_BYTES = 2 << 20;

    /// How long to wait if there is no memory for records that are due.
    private static final long FULL_RETRY_MS = 10;

    /// After more cancellations, a [CancellationSweep] begins.
    static final int CANCELLATIONS_PER_SWEEP = 20_000;

    /// No more records are stored while more keys are cancelled. Each takes about 100 bytes.
    static final int MAX_CANCELLATIONS = 50_000;

    /// A batch that is committed as a [Delivered] entry, and has to be written to its topic.
    ///
    /// @param entryOffset the offset of the entry
    /// @param records     its records; null if they have to be read from the log again
    /// @param codec       how the batch is compressed
    public record Delivery(
            long entryOffset, Delivered entry, @Nullable List<LogRecord> records, int codec) {}

    /// A batch that replaces a part of the log.
    public record MovedRecords(Stored entry, List<LogRecord> records) {}

    private final EntrySequence entries = new EntrySequence();
    private final ChunkIndex chunks;
    private final TargetPartitions targets = new TargetPartitions();
    private final KeyFingerprints waitingKeys;
    private final CancellationSweep sweep;
    private final WaitingRecords waiting;
    private final LoadedRecords loaded;
    private final Discards discards = new Discards();
    private final DueBatches deliveries;
    private boolean isReplaying = true;
    private boolean mayOverlap;

    /// Whether the records of the present [Stored] entry have no effect.
    private boolean isIgnored;

    /// If so, the offset of the earlier entry that shows it.
    private long evidenceOffset;

    /// @param logId  identifies the log among all logs of the cluster
    /// @param memory shared with other logs
    public DelaySchedule(long logId, DueRecordMemory memory) {
        this(logId, memory, Duration.ofMillis(ChunkIndex.KEPT_MS));
    }

    /// @param retention how long the log is kept at least
    public DelaySchedule(long logId, DueRecordMemory memory, Duration retention) {
        this(logId, memory, retention, CANCELLATIONS_PER_SWEEP);
    }

    DelaySchedule(long logId, DueRecordMemory memory, Duration retention, int cancellationsPerSweep) {
        this.chunks = new ChunkIndex(retention.toMillis());
        this.waitingKeys = new KeyFingerprints(memory);
        this.sweep = new CancellationSweep(chunks, targets, waitingKeys, cancellationsPerSweep);
        this.waiting = new WaitingRecords(chunks, targets, sweep);
        this.loaded = new LoadedRecords(memory);
        this.deliveries = new DueBatches(logId, chunks, loaded);
    }

    /// Gives back the [DueRecordMemory]. Nothing may be called afterwards.
    public void close() {
        loaded.close();
        waitingKeys.remove(0, Long.MAX_VALUE);
    }

    /// Applies the next committed record of the log.
    ///
    /// @throws IllegalArgumentException if an entry is invalid
    public void apply(LogRecord record, long nowMs) {
        var entry = entries.next(record);
        chunks.add(record, entry != null, nowMs);
        switch (entry) {
            case null -> {
                addDelayed(record, nowMs);
                if (!chunks.isWaiting(record.offset())) chunks.markObsolete(record.offset());
            }
            case Stored stored -> onStored(record.offset(), stored, nowMs);
            case TransactionEnded ended -> onTransactionEnded(ended, nowMs);
            case Discarded discarded -> {
                discards.onCommitted(discarded);
                var target = targets.get(discarded.target());
                target.transactions.remove(discarded.records());
                waiting.remove(target, discarded.records());
            }
            case Delivered delivered -> {
                var target = targets.get(delivered.target());
                for (long offset : delivered.offsets()) waiting.remove(target, offset);
                deliveries.onCommitted(record.offset(), target, delivered, record.timestampMs());
            }
            case Confirmed confirmed -> deliveries.onConfirmed(confirmed);
            case Swept swept -> sweep.onCommitted(swept);
            case Purged(var topicId) -> onPurged(topicId, record.offset(), nowMs);
        }
    }

    /// The log is read to find the records, so that they do not count for the disk quota until they are due.
    private void onPurged(Uuid topicId, long offset, long nowMs) {
        targets.endPauses(topicId);
        var purged = targets.ofTopic(topicId);
        for (var target : purged) {
            target.purge(offset);
            loaded.removeIf(target, _ -> true, due -> waiting.remove(target, due.offset()));
        }
        chunks.loadAll(purged, nowMs);
    }

    private void onStored(long offset, Stored stored, long nowMs) {
        var target = targets.get(stored.target());
        var offsets = new OffsetRange(offset + 1, offset + 1 + stored.count());
        chunks.addStored(offset, stored.source().codec());
        target.onStored(stored);
        var earlier = targets.earlierBatches(stored, nowMs);
        isIgnored = earlier != null && !earlier.add(stored.source());
        if (earlier != null) {
            if (isIgnored) evidenceOffset = earlier.lastOffset;
            else earlier.lastOffset = offset;
        }
        if (isIgnored) discards.add(new Discarded(target.id, offsets));
        else if (stored.source().isTransactional()) target.transactions.add(stored.source(), offsets);
    }

    private void onTransactionEnded(TransactionEnded ended, long nowMs) {
        var target = targets.get(ended.target());
        for (var batch : target.endTransaction(ended, nowMs)) {
            if (!ended.isCommit()) waiting.remove(target, batch.offsets);
            else
                for (long offset = batch.offsets.first(); offset < batch.offsets.end(); offset++)
                    chunks.release(offset, batch.dueMs);
        }
    }

    private void addDelayed(LogRecord record, long nowMs) {
        if (isIgnored) {
            // no later entry can undo a cancellation, so the next leader has to recognize the duplicate too
            if (DueTime.isCancellation(record)) chunks.keepTogetherFrom(evidenceOffset);
            return;
        }
        var stored = entries.stored();
        var target = targets.get(stored.target());
        var key = record.key();
        if (DueTime.isCancellation(record) && key != null) {
            target.cancel(key, record.offset());
            loaded.removeIf(
                    target,
                    due -> key.equals(due.record().key()),
                    due -> waiting.removeCancelled(target, due.record()));
            sweep.onCancellation();
            chunks.addCancellation(record.offset());
            return;
        }
        long original = entries.originalOf(record);
        if (target.isCancelled(record, original))
            discards.add(new Discarded(target.id, new OffsetRange(record.offset(), record.offset() + 1)));
        else addWaiting(target, record, nowMs);
        if (original != record.offset()) waiting.remove(target, original);
    }

    private void addWaiting(TargetPartition target, LogRecord record, long nowMs) {
        boolean isInTransaction = entries.stored().source().isTransactional();
        chunks.addWaiting(target, record, isInTransaction);
        target.waiting++;
        target.waitingBytes += chunks.waitingBytes(record.offset());
        var due = new DueRecord(entries.arrivalOf(record), record);
        if (isInTransaction) target.transactions.isDueAt(record.timestampMs());
        else if (isReplaying || !loadIfDue(target, due, nowMs)) chunks.isDueAt(record.offset(), record.timestampMs());
    }

    /// Whether the record is in memory now.
    private boolean loadIfDue(TargetPartition target, DueRecord due, long nowMs) {
        if (!loaded.takes(nextAttemptMs(target, due) - nowMs)) return false;
        loaded.add(target, due.record().sizeBytes() > MAX_SMALL_BYTES ? due.withKeyOnly() : due);
        chunks.setLoaded(due.offset(), true);
        return true;
    }

    private static long nextAttemptMs(TargetPartition target, DueRecord due) {
        return Math.max(due.record().timestampMs(), target.batches.pausedUntilMs());
    }

    /// Everything that earlier leaders committed has been applied: deliveries begin.
    public void onReplayed() {
        isReplaying = false;
        discards.onReplayed();
        deliveries.onReplayed();
    }

    /// From now on, records may be delivered to a partition before its last batch is confirmed. Without this, a
    /// partition gets one batch at a time: leaders of releases up to feature level 8 repeat only the last one.
    public void allowOverlaps() {
        mayOverlap = true;
    }

    /// Decides which records are delivered now. The entries have to be written to the log.
    ///
    /// @param endOffset the end of the log
    public List<Delivered> decide(long nowMs, long endOffset) {
        var decided = new ArrayList<Delivered>();
        for (var target : loaded.dueTargets(nowMs))
            while (target.firstDueMs <= nowMs && target.batches.takesMore(mayOverlap))
                decided.add(deliveries.begin(target, loaded.take(target, nowMs), endOffset));
        return decided;
    }

    /// The batches to write to their topics now. Each needs an outcome: [#confirm], [#onFailed] or
    /// [#onUnknownProducer].
    public List<Delivery> takeUnsent(long nowMs) {
        return deliveries.takeUnsent(nowMs);
    }

    /// The batch is committed in its topic, or the topic was deleted.
    public void confirm(Delivery delivery) {
        deliveries.confirm(delivery);
    }

    /// The batch could not be written. It is among the [unsent][#takeUnsent] ones again after a pause.
    public void onFailed(Delivery delivery, long nowMs) {
        var unavailable = deliveries.onFailed(delivery, nowMs);
        if (unavailable == null) return;
        loaded.removeIf(unavailable, _ -> true, due -> {
            chunks.setLoaded(due.offset(), false);
            chunks.isDueAt(due.offset(), nextAttemptMs(unavailable, due));
        });
    }

    /// The topic does not know the previous batches of the producer any more, so the records have to be written
    /// with a new producer id.
    ///
    /// @param endOffset the end of the log
    /// @return an entry to write to the log; null if the batch will be sent again as it is
    public @Nullable Delivered onUnknownProducer(Delivery delivery, long endOffset) {
        return deliveries.onUnknownProducer(delivery, endOffset);
    }

    /// An index of the metadata at which the topic of a delivery existed.
    public long metadataIndex(Delivery delivery) {
        return targets.get(delivery.entry().target()).metadataIndex;
    }

    /// What has to be written to the log, so that the next leader does not repeat these deliveries; null for
    /// nothing.
    public @Nullable Confirmed takeConfirmations() {
        return deliveries.takeConfirmations();
    }

    /// What has to be written to the log, in this order, so that the next leader does not deliver these records,
    /// and can forget their cancellations.
    public List<DelayLogEntry> takeDiscarded() {
        var entries = new ArrayList<DelayLogEntry>(discards.take());
        entries.addAll(sweep.take());
        return entries;
    }

    /// What has to be written to the log for the open transactions of topics that were deleted: they get no marker
    /// any more.
    ///
    /// @param isDeleted whether the topic of a partition was deleted that existed at this index of the metadata
    public List<TransactionEnded> endDeleted(BiPredicate<PartitionId, Long> isDeleted) {
        return targets.endDeleted(isDeleted);
    }

    /// Gives up the records of topics that were deleted: they count for no disk quota, so they must not stay on
    /// the disk until they are due. The log is read to find them.
    ///
    /// @param isDeleted as for [#endDeleted]
    public void dropDeleted(BiPredicate<PartitionId, Long> isDeleted, long nowMs) {
        chunks.loadAll(targets.cancelDeleted(isDeleted), nowMs);
    }

    /// The part of the log to read next; null if nothing more is due soon, too much is in memory, or another part is
    /// being read. Then [#onLoaded] or [#onNotLoaded] must be called.
    public @Nullable OffsetRange nextToLoad(long nowMs) {
        return loaded.isFull() ? null : chunks.nextToLoad(nowMs + loaded.readAheadMs(), loaded::tryReserveForRead);
    }

    /// The part could not be read.
    public void onNotLoaded(long nowMs) {
        loaded.onReadEnded();
        chunks.onNotLoaded(nowMs);
    }

    /// @param records all records of the range from [#nextToLoad]
    public void onLoaded(List<LogRecord> records, long nowMs) {
        loaded.onReadEnded();
        chunks.onLoaded();
        waiting.forEach(records, (target, due) -> {
            if (!loadIfDue(target, due, nowMs)) chunks.isDueAt(due.offset(), nextAttemptMs(target, due));
        });
    }

    /// The part of the log whose records should be copied to its end, so that the beginning can be deleted; null
    /// for none. Then [#move] or [#onNotMoved] must be called.
    public @Nullable OffsetRange nextToMove(long nowMs) {
        return chunks.nextToMove(nowMs + 2 * LoadedRecords.LOOKAHEAD_MS, nowMs);
    }

    /// The batches to write to the log in place of these records.
    ///
    /// @param records all records of the range from [#nextToMove]
    public List<MovedRecords> move(List<LogRecord> records) {
        return waiting.copy(records);
    }

    /// The records of the part could not be read.
    public void onNotMoved(long nowMs) {
        chunks.onNotMoved(nowMs);
    }

    /// Whether the part from [#nextToMove] is copied, so that the next one can follow.
    public boolean hasMoved() {
        return chunks.hasMoved();
    }

    /// The part of the log in which to look for cancelled records; null for none. Then [#onSwept] or [#onNotSwept]
    /// must be called. [#takeDiscarded] has the result.
    public @Nullable OffsetRange nextToSweep(long nowMs) {
        return sweep.next(nowMs);
    }

    /// @param records all records of the range from [#nextToSweep]
    public void onSwept(List<LogRecord> records) {
        sweep.onRead(records);
    }

    /// The part could not be read.
    public void onNotSwept(long nowMs) {
        sweep.onNotRead(nowMs);
    }

    /// Whether so many keys are cancelled that no more records can be stored.
    public boolean isFull() {
        return sweep.isNeeded() && targets.cancellations() > MAX_CANCELLATIONS;
    }

    /// Everything before this offset can be deleted from the log. Also gives back memory.
    public long deletableEnd(long nowMs) {
        long firstWaiting = chunks.firstWaitingOffset();
        targets.forgetOld(firstWaiting, nowMs);
        waitingKeys.remove(0, firstWaiting);
        return discards.isEmpty() ? chunks.removeDone(deliveries.firstNeededOffset(), nowMs) : 0;
    }

    /// When there is something to do next, if nothing happens before; [LogChunk#NEVER] for never.
    public long nextEventMs(long nowMs) {
        long next = Math.min(loaded.nextDecisionMs(mayOverlap), deliveries.nextRetryMs(nowMs));
        long nextReadMs = chunks.nextToLoadDueMs();
        if (nextReadMs == LogChunk.NEVER) return next;
        // another log may give back memory
        long earliestReadMs = loaded.isFull() ? nowMs + FULL_RETRY_MS : 0;
        return Math.min(next, Math.max(earliestReadMs, nextReadMs - loaded.readAheadMs()));
    }

    /// Begins to count the records of a topic that wait.
    public WaitingScan count(Uuid topicId) {
        return new WaitingScan(chunks, waiting, targets.ofTopic(topicId), null, null);
    }

    /// Begins to list them.
    public WaitingScan list(Uuid topicId, DelayedQuery.Page page) {
        return new WaitingScan(chunks, waiting, targets.ofTopic(topicId), new PageCollector(page), null);
    }

    /// Begins to count those with a key.
    public WaitingScan match(Uuid topicId, DelayedQuery.Match match) {
        var chosen = targets.ofTopic(topicId).stream()
                .filter(target -> match.partition() == DelayedQuery.Match.ALL_PARTITIONS
                        || match.partition() == target.id.index())
                .toList();
        return new WaitingScan(chunks, waiting, chosen, null, match.key());
    }

    /// How many records wait.
    public long waiting() {
        return chunks.waiting();
    }

    /// The approximate size of the records that wait, without compression, by the id of their topic.
    public Map<Uuid, Long> waitingBytes() {
        return targets.waitingBytes();
    }

    /// When the first record that is not delivered yet is or was due; [LogChunk#NEVER] for none.
    public long earliestDueMs() {
        return Math.min(chunks.nextDueMs(), Math.min(loaded.firstDueMs(), deliveries.firstDueMs()));
    }

    /// For a schedule that only replays a log: what the log has yet to deliver to a partition.
    public UndeliveredRecords undelivered(PartitionId target) {
        return new UndeliveredRecords(chunks, targets.get(target));
    }
}
