package io.millrace.log.compaction;

import io.millrace.model.record.AddressedRecords;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.TransactionMarker;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decides which records and batches compaction keeps, by Kafka's rules. It keeps more empty batches than
/// Kafka does.
///
/// - A record is kept if no later record has its key. A record without a key is removed.
/// - A tombstone (a record without a value) is kept like any other until the delete horizon has passed, which
///   its batch gets when this log first compacts it. A horizon that was copied from another replica is translated to
///   the clock of this log. It begins anew if its clock is unknown, or if readers here may just have read a record
///   that such a tombstone deletes.
/// - An addressed record counts as the record that it carries, but never replaces an earlier record of its key.
/// - Records of aborted transactions are removed. A transaction's marker is kept as long as any batch of the
///   transaction existed when this compaction began. After that it gets a delete horizon, and is removed once
///   that has passed.
/// - A batch without records is removed, unless a known producer may still retry it or it ends a segment. Then
///   the empty batch is kept, to preserve sequence numbers and offsets. Kafka keeps only the last batch of each
///   producer; a replica that has copied only that one rejects retries of the earlier ones.
/// - The last batch of a leader epoch is also kept. Kafka removes it. Then a replica that copies the log would
///   take the epoch to be longer than it was, and could mistake uncommitted records that another replica wrote
///   under that epoch for its own.
/// - No tombstone or marker is removed at or after `maxPurgedEnd`.
/// - Batches at or after `cleanedEnd` are not changed.
///
/// Batches must be passed in order, from the start of the log.
public final class CleaningRules {

    /// What compaction does with a batch.
    sealed interface Verdict {

        /// Keep the batch unchanged.
        record Unchanged() implements Verdict {}

        /// Keep the batch without its records.
        record Emptied() implements Verdict {}

        /// Keep only some of its records.
        ///
        /// @param kept            the records to keep, by their index in the batch
        /// @param deleteHorizonMs see [BatchFilter#filter]
        record Filtered(BitSet kept, long deleteHorizonMs) implements Verdict {}

        /// Remove the batch.
        record Dropped() implements Verdict {}
    }

    private static final Verdict UNCHANGED = new Verdict.Unchanged();
    private static final Verdict EMPTIED = new Verdict.Emptied();
    private static final Verdict DROPPED = new Verdict.Dropped();

    /// After this time, a compaction tries again to remove what `maxPurgedEnd` has held.
    private static final long HELD_RETRY_MS = 60_000;

    private final CleaningPlan plan;
    private final OffsetMap offsetMap;
    private final long cleanedEnd;
    private final long maxPurgedEnd;
    private final long nowMs;
    private final RecordReader reader;

    /// Producers with a transaction whose marker has not been reached yet.
    private final Set<Long> openTransactions = new HashSet<>();

    private long keylessRecords;
    private long purgedEnd;
    private CopiedHorizons copiedHorizons;

    /// The first and the last time at which a tombstone or marker that is kept can be removed.
    private long firstExpiryMs = Long.MAX_VALUE;

    private long lastExpiryMs;

    /// @param offsetMap the last offset before `cleanedEnd` of every key in the part that was not compacted
    ///                  before
    /// @param nowMs     the date of the `UptimeClock`, by which delete horizons expire
    public CleaningRules(
            CleaningPlan plan,
            OffsetMap offsetMap,
            long cleanedEnd,
            long maxPurgedEnd,
            long nowMs,
            RecordReader reader) {
        this.plan = plan;
        this.offsetMap = offsetMap;
        this.cleanedEnd = cleanedEnd;
        this.maxPurgedEnd = maxPurgedEnd;
        this.nowMs = nowMs;
        this.reader = reader;
        this.copiedHorizons = plan.copiedHorizons();
    }

    /// Decides what to do with `batch`, which is a marker or has its records available.
    ///
    /// @param outcome     how its transaction ended; ignored for a batch outside of transactions
    /// @param endsSegment whether it is the last batch of a group that becomes one segment
    Verdict decide(RecordBatch batch, MarkerLookahead.Outcome outcome, boolean endsSegment) throws MalformedRecords {
        if (!isCleanable(batch)) return UNCHANGED;
        if (batch.isMarker()) return decideMarker(batch, endsSegment);
        if (batch.isTransactional()) {
            openTransactions.add(batch.producerId());
            if (outcome == MarkerLookahead.Outcome.UNKNOWN) return UNCHANGED;
        }
        if (batch.recordCount() == 0) return mustKeepBatch(batch, endsSegment) ? UNCHANGED : DROPPED;
        if (batch.isTransactional() && outcome == MarkerLookahead.Outcome.ABORTED)
            return emptiedOrDropped(batch, endsSegment);
        return decideRecords(batch, endsSegment);
    }

    /// Whether compaction may change the batch.
    boolean isCleanable(RecordBatch batch) {
        return batch.baseOffset() < cleanedEnd;
    }

    private Verdict decideMarker(RecordBatch batch, boolean endsSegment) throws MalformedRecords {
        // a new replica builds the state of the producers from the batches
        if (TransactionMarker.isProducerReset(batch)) return UNCHANGED;
        var type = MarkerLookahead.typeOf(batch, reader);
        if (type == null) return mustKeepBatch(batch, endsSegment) ? UNCHANGED : DROPPED;
        if (type == MarkerLookahead.ControlRecordType.OTHER || openTransactions.remove(batch.producerId()))
            return UNCHANGED;
        if (mayPurge(batch)) {
            purgedEnd = batch.endOffset();
            return emptiedOrDropped(batch, endsSegment);
        }
        noteExpiry(batch, newDeleteHorizonMs());
        if (hasOwnHorizon(batch)) return UNCHANGED;
        var kept = new BitSet();
        kept.set(0);
        return new Verdict.Filtered(kept, newDeleteHorizonMs());
    }

    private boolean hasOwnHorizon(RecordBatch batch) {
        return batch.hasDeleteHorizon() && batch.endOffset() <= plan.firstDirtyOffset();
    }

    private boolean mayPurge(RecordBatch batch) {
        return hasOwnHorizon(batch) && nowMs >= batch.deleteHorizonMs() && batch.endOffset() <= maxPurgedEnd;
    }

    private Verdict decideRecords(RecordBatch batch, boolean endsSegment) throws MalformedRecords {
        var selection = new RecordSelection(batch);
        reader.read(batch, record -> selection.accept(batch.isAddressed() ? AddressedRecords.content(record) : record));
        boolean needsHorizon = selection.hasTombstone && !hasOwnHorizon(batch);
        long newHorizonMs = Math.min(newDeleteHorizonMs(), copiedHorizons.translatedMs(batch));
        if (selection.hasTombstone) noteExpiry(batch, newHorizonMs);
        if (selection.kept.isEmpty()) return emptiedOrDropped(batch, endsSegment);
        if (selection.kept.cardinality() == selection.recordCount && !needsHorizon) return UNCHANGED;
        if (needsHorizon) return new Verdict.Filtered(selection.kept, newHorizonMs);
        return new Verdict.Filtered(
                selection.kept, batch.hasDeleteHorizon() ? batch.deleteHorizonMs() : BatchFilter.NO_DELETE_HORIZON);
    }

    /// Selects the records of one batch that are kept.
    private final class RecordSelection implements Consumer<LogRecord> {
        private final boolean keepsTombstones;
        private final BitSet kept = new BitSet();
        private int recordCount;
        private boolean hasTombstone;

        RecordSelection(RecordBatch batch) {
            this.keepsTombstones = !mayPurge(batch);
        }

        @Override
        public void accept(LogRecord record) {
            int index = recordCount++;
            if (!isKept(record)) return;
            kept.set(index);
            hasTombstone |= record.value() == null;
        }

        private boolean isKept(LogRecord record) {
            if (record.offset() >= cleanedEnd) return true;
            var key = record.key();
            if (key == null) {
                keylessRecords++;
                return false;
            }
            long lastOffset = offsetMap.lastOffset(key);
            if (record.offset() < lastOffset) {
                if (copiedHorizons.covers(lastOffset)) copiedHorizons = CopiedHorizons.NONE;
                return false;
            }
            if (record.value() != null || keepsTombstones) return true;
            purgedEnd = record.offset() + 1;
            return false;
        }
    }

    private Verdict emptiedOrDropped(RecordBatch batch, boolean endsSegment) {
        return mustKeepBatch(batch, endsSegment) ? EMPTIED : DROPPED;
    }

    private boolean mustKeepBatch(RecordBatch batch, boolean endsSegment) {
        return endsSegment
                || plan.epochStartOffsets().contains(batch.endOffset())
                || mayBeRetried(batch, plan.retriableBatches().get(batch.producerId()));
    }

    /// A producer's last data batch preserves its sequence number. If there is none of its current epoch, its
    /// marker preserves the epoch. Batches of completed transactions are never retried, so of those only the
    /// last one is needed.
    private static boolean mayBeRetried(RecordBatch batch, CleaningPlan.@Nullable RetriableBatches retriable) {
        if (retriable == null) return false;
        long from = batch.isTransactional() ? retriable.newestLastOffset() : retriable.oldestLastOffset();
        if (from >= 0) return !batch.isMarker() && batch.lastOffset() >= from;
        return batch.isMarker() && batch.producerEpoch() == retriable.producerEpoch();
    }

    private long newDeleteHorizonMs() {
        long horizonMs = nowMs + plan.config().compaction().deleteRetentionMs();
        return horizonMs < nowMs ? Long.MAX_VALUE : horizonMs;
    }

    private void noteExpiry(RecordBatch batch, long newHorizonMs) {
        long expiryMs = newHorizonMs;
        if (hasOwnHorizon(batch))
            expiryMs = batch.deleteHorizonMs() > nowMs ? batch.deleteHorizonMs() : nowMs + HELD_RETRY_MS;
        firstExpiryMs = Math.min(firstExpiryMs, expiryMs);
        lastExpiryMs = Math.max(lastExpiryMs, expiryMs);
    }

    /// When the log needs a compaction for the tombstones and markers that were kept; `Long.MAX_VALUE` if never.
    /// Each compaction reads the whole log, so it waits for all that expire within `delete.retention.ms`.
    public long purgeDueMs() {
        return Math.max(firstExpiryMs, Math.min(lastExpiryMs, newDeleteHorizonMs()));
    }

    /// One past the last tombstone or marker that was removed because its horizon had passed; 0 if there is none.
    public long purgedEnd() {
        return purgedEnd;
    }

    /// Number of records removed because they had no key.
    public long keylessRecords() {
        return keylessRecords;
    }
}
