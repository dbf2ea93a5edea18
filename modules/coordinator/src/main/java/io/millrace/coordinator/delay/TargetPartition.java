package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.coordinator.delay.DelayLogEntry.TransactionEnded;
import io.millrace.coordinator.delay.OpenTransactions.OpenBatch;
import io.millrace.model.PartitionId;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.IntStream;

/// A partition to which delayed records are delivered: those that are due soon, and what decides whether records
/// are delivered at all.
final class TargetPartition {

    /// See [RecentProducers].
    private static final int MAX_PRODUCERS = 2_000;

    /// A record in memory.
    ///
    /// @param arrival orders the records that are due at the same time
    /// @param isWhole false if the value and the headers have to be read from the log again
    record DueRecord(long arrival, LogRecord record, boolean isWhole) {

        static final Comparator<DueRecord> ORDER = Comparator.comparingLong(
                        (DueRecord due) -> due.record().timestampMs())
                .thenComparingLong(DueRecord::arrival);

        DueRecord(long arrival, LogRecord record) {
            this(arrival, record, true);
        }

        /// Keeps what it takes to schedule and to cancel the record.
        DueRecord withKeyOnly() {
            var key = new LogRecord(offset(), record.timestampMs(), record.key(), null, List.of());
            return new DueRecord(arrival, key.copy(), false);
        }

        long offset() {
            return record.offset();
        }
    }

    final PartitionId id;

    /// Identifies it in this log.
    final long number;

    /// Changed only by [LoadedRecords], as is the time of the first one.
    final PriorityQueue<DueRecord> due = new PriorityQueue<>(DueRecord.ORDER);

    long firstDueMs = LogChunk.NEVER;

    final InFlightBatches batches = new InFlightBatches();
    final OpenTransactions transactions = new OpenTransactions();

    final RecentProducers producers = new RecentProducers(MAX_PRODUCERS);

    /// The last cancellation of each key. [DelaySchedule] limits their number.
    private Map<KeyHash, Long> cancellations = new HashMap<>();

    /// The offset of the last purge; -1 for none.
    private long purgeOffset = -1;
    /// The offset of the last cancellation or purge. Cancelled records count as waiting until they are read.
    long cancelledEnd;
    /// The cancellations up to this offset have been applied to all records.
    long sweptEnd;
    /// How many records wait.
    long waiting;

    /// Their approximate size, without compression.
    long waitingBytes;

    /// Whether the topic was deleted, which cancels all records.
    boolean isDeleted;

    /// An index of the metadata at which the topic existed.
    long metadataIndex;

    /// The compression of the records that were stored last.
    int codec;

    TargetPartition(PartitionId id, long number) {
        this.id = id;
        this.number = number;
    }

    void onStored(Stored stored) {
        metadataIndex = Math.max(metadataIndex, stored.metadataIndex());
        codec = stored.source().codec();
    }

    /// The records that were written in a transaction which has ended.
    List<OpenBatch> endTransaction(TransactionEnded ended, long nowMs) {
        // after the marker of an administrator, the producer may go on in the same epoch
        int laterEpoch = ended.keepsEpoch() ? ended.firstLaterEpoch() - 1 : ended.firstLaterEpoch();
        producers.use(ended.producerId(), nowMs).onTransactionEnded(laterEpoch);
        return transactions.end(ended.producerId(), ended.firstLaterEpoch());
    }

    /// Earlier records with this key are not delivered. If none waits, there is nothing to remember.
    void cancel(ByteBuffer key, long offset) {
        if (waiting == 0) return;
        cancellations.put(KeyHash.of(key), offset);
        cancelledEnd = offset;
    }

    /// No earlier record is delivered, so the cancellations of keys do not matter any more.
    void purge(long offset) {
        purgeOffset = offset;
        cancelledEnd = offset;
        forgetCancellationsBefore(offset);
    }

    /// Its bit in [LogChunk#targets]. Every 64th partition has the same bit.
    long bit() {
        return 1L << (number % Long.SIZE);
    }

    /// @param originalOffset the offset of the record that it is a copy of, else its own
    boolean isCancelled(LogRecord record, long originalOffset) {
        return isDeleted || originalOffset < purgeOffset || isKeyCancelled(record, originalOffset);
    }

    /// @param originalOffset as for [#isCancelled]
    boolean isKeyCancelled(LogRecord record, long originalOffset) {
        var key = record.key();
        return key != null
                && !cancellations.isEmpty()
                && cancellations.getOrDefault(KeyHash.of(key), -1L) > originalOffset;
    }

    IntStream cancelledFingerprints() {
        return cancellations.keySet().stream().mapToInt(KeyHash::fingerprint);
    }

    int cancellations() {
        return cancellations.size();
    }

    /// Forgets the cancellations before `firstWaiting`, since no older record waits, and the producers that have no
    /// batch to repeat.
    void forgetOld(long firstWaiting, long nowMs) {
        batches.forgetIdleProducer();
        forgetCancellationsBefore(waiting == 0 ? Long.MAX_VALUE : firstWaiting);
        producers.forgetIdle(nowMs);
    }

    /// The table of a map never shrinks, so the map is replaced.
    void forgetCancellationsBefore(long end) {
        if (!cancellations.isEmpty() && cancellations.values().removeIf(offset -> offset < end))
            cancellations = new HashMap<>(cancellations);
    }

    /// Whether there is nothing to remember.
    boolean isEmpty() {
        return waiting == 0
                && due.isEmpty()
                && batches.isEmpty()
                && transactions.isEmpty()
                && producers.isEmpty()
                && cancellations.isEmpty();
    }
}
