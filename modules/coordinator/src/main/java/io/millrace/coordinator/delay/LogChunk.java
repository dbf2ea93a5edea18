package io.millrace.coordinator.delay;

import io.millrace.model.RetryDelay;
import java.util.Arrays;
import java.util.BitSet;

/// A part of the log that is read at once, and what the schedule knows of its records: a byte and a few bits for
/// each.
final class LogChunk {

    /// Stands for the due time of no record.
    static final long NEVER = Long.MAX_VALUE;

    private static final RetryDelay READ_RETRY_DELAY = new RetryDelay(100, 100_000);

    final long first;
    long end;
    long sizeBytes;
    int cancellations;

    /// The offset and the codec of the last batch of stored records. No other batch can be large.
    long lastStored;

    int lastCodec;

    /// When this leader applied the last entry.
    long writtenMs;

    /// How long the log had been taking entries then.
    long activeMs;

    /// Since when it has a record that does not wait, by the timestamps of the entries; [#NEVER] if it has none.
    long obsoleteMs = NEVER;

    /// The earliest time at which a record is due that is not loaded; it may be too early.
    long nextDueMs = NEVER;

    /// No record that waits is due before this time, loaded or not.
    long earliestMs = NEVER;
    /// No record is due after this time.
    long latestMs;
    /// The [bits][TargetPartition#bit] of the partitions that have records here.
    long targets;
    /// Whether the records are being copied to the end of the log.
    boolean isMoving;

    /// Whether the log must not begin with this part.
    boolean needsPrevious;

    /// The records that wait: loaded, in a transaction, or neither.
    private final BitSet waiting = new BitSet();

    private final BitSet loaded = new BitSet();
    private final BitSet inTransaction = new BitSet();
    /// The size of each record that waits, as a [CompactSize].
    private byte[] sizes = new byte[0];

    private int waitingCount;
    private int failedReads;
    private long pausedUntilMs;

    LogChunk(long first) {
        this.first = first;
        this.end = first;
    }

    void addWaiting(long offset, long recordBytes) {
        int index = index(offset);
        if (index >= sizes.length) sizes = Arrays.copyOf(sizes, index + index / 4 + 16);
        sizes[index] = CompactSize.encode(recordBytes);
        waiting.set(index);
        waitingCount++;
    }

    /// Whether the record was waiting.
    boolean remove(long offset) {
        int index = index(offset);
        if (!waiting.get(index)) return false;
        waiting.clear(index);
        loaded.clear(index);
        inTransaction.clear(index);
        waitingCount--;
        if (waitingCount == 0) nextDueMs = NEVER;
        return true;
    }

    /// The approximate size of a record; 0 if it does not wait.
    long waitingBytes(long offset) {
        return isWaiting(offset) ? CompactSize.decode(sizes[index(offset)]) : 0;
    }

    boolean isWaiting(long offset) {
        return waiting.get(index(offset));
    }

    boolean isLoaded(long offset) {
        return loaded.get(index(offset));
    }

    boolean isInTransaction(long offset) {
        return inTransaction.get(index(offset));
    }

    /// Whether the record waits, and may be loaded.
    boolean canLoad(long offset) {
        int index = index(offset);
        return waiting.get(index) && !loaded.get(index) && !inTransaction.get(index);
    }

    void setLoaded(long offset, boolean isLoaded) {
        loaded.set(index(offset), isLoaded);
    }

    void setInTransaction(long offset, boolean isOpen) {
        inTransaction.set(index(offset), isOpen);
    }

    boolean isDone() {
        return waitingCount == 0;
    }

    /// Whether no record is loaded or in a transaction.
    boolean isAtRest() {
        return loaded.isEmpty() && inTransaction.isEmpty();
    }

    /// The bytes of the records that wait, on average.
    long waitingBytes() {
        return sizeBytes * waitingCount / Math.max(1, end - first);
    }

    void isDueAt(long dueMs) {
        nextDueMs = Math.min(nextDueMs, dueMs);
    }

    void onNotRead(long nowMs) {
        pausedUntilMs = nowMs + READ_RETRY_DELAY.afterMs(++failedReads);
    }

    void onRead() {
        failedReads = 0;
    }

    /// It is not read again before this time, because that has failed.
    long pausedUntilMs() {
        return pausedUntilMs;
    }

    private int index(long offset) {
        return Math.toIntExact(offset - first);
    }
}
