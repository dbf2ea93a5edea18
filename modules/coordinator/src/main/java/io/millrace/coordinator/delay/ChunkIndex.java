package io.millrace.coordinator.delay;

import io.millrace.model.ErasureDelay;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.LogRecord;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The parts of a log of delayed records, in its order.
final class ChunkIndex {

    private static final long CHUNK_BYTES = 256 << 10;

    /// A part to which records are still added is read up to this size. A larger one gets no more records, so that
    /// what is read again stays small.
    private static final long MIN_CHUNK_BYTES = 32 << 10;

    /// While there are fewer parts than this, or if it has obsolete records, a part also ends after [#shortMs].
    /// Only whole parts are deleted, and a trickle of records takes months to fill a part.
    private static final int MAX_SHORT_CHUNKS = 16;

    /// What the log stores of a record besides its contents.
    private static final int RECORD_BYTES = 10;

    /// By default, the log is not deleted before this time has passed: producers may send the same records again,
    /// which is recognized by what the log says of their batches.
    static final long KEPT_MS = 600_000;

    /// Records are copied from the beginning to the end if what is older than `keptMs` is larger than this, and
    /// more than twice as large as the records there that wait.
    private static final long MIN_BYTES_TO_MOVE = 64 << 20;

    /// They are also copied if that part has more cancellations than this, and copying costs no more than
    /// [#MOVED_BYTES_PER_CANCELLATION]. A release without sweeps takes 100 bytes for each to replay the log.
    private static final long MIN_CANCELLATIONS_TO_MOVE = 200_000;

    private static final long MOVED_BYTES_PER_CANCELLATION = 256;

    /// A longer time between two entries may be an outage, or the difference between the clocks of two nodes.
    private static final long MAX_GAP_MS = 10_000;

    private final long keptMs;
    private final TreeMap<Long, LogChunk> chunks = new TreeMap<>();
    private long end;
    private long waiting;

    /// How long the log has been taking entries, by their timestamps. It tells a new leader how old the parts are.
    private long activeMs;

    private long newestEntryMs;

    /// When the last entry was written, but not in the future. So a replay does not make records younger.
    private long lastEntryMs;

    /// The last part, to which entries are added; null if a new one has to begin.
    private @Nullable LogChunk open;

    private long openedMs;

    /// The first time at which a record is due that is not loaded, or earlier.
    private long nextDueMs = LogChunk.NEVER;

    /// The part that is being read, and when its first record is due; null for none.
    private @Nullable LogChunk loading;

    private long loadingDueMs = LogChunk.NEVER;

    /// The part whose records are being copied to the end of the log; null for none.
    private @Nullable LogChunk moving;

    /// @param keptMs see [#KEPT_MS]
    ChunkIndex(long keptMs) {
        this.keptMs = keptMs;
    }

    /// A time that adds little to that for which the log is kept.
    long shortMs() {
        return keptMs / 10;
    }

    /// Adds a record of the log.
    ///
    /// @param isEntryStart whether a new part may begin with it
    void add(LogRecord record, boolean isEntryStart, long nowMs) {
        var chunk = open;
        if (chunk == null || (isEntryStart && isComplete(chunk, nowMs))) {
            chunk = new LogChunk(record.offset());
            chunks.put(chunk.first, chunk);
            open = chunk;
            openedMs = nowMs;
        }
        chunk.end = record.offset() + 1;
        chunk.sizeBytes += record.sizeBytes() + RECORD_BYTES;
        chunk.writtenMs = nowMs;
        if (isEntryStart) lastEntryMs = Math.min(record.timestampMs(), nowMs);
        if (isEntryStart && record.timestampMs() > newestEntryMs) {
            activeMs += Math.min(record.timestampMs() - newestEntryMs, MAX_GAP_MS);
            newestEntryMs = record.timestampMs();
        }
        chunk.activeMs = activeMs;
        end = chunk.end;
    }

    private boolean isComplete(LogChunk last, long nowMs) {
        boolean isShort = chunks.size() < MAX_SHORT_CHUNKS || last.obsoleteMs != LogChunk.NEVER;
        return last.sizeBytes >= CHUNK_BYTES || (isShort && nowMs - openedMs >= shortMs());
    }

    private @Nullable LogChunk chunkOf(long offset) {
        var entry = chunks.floorEntry(offset);
        return entry == null || offset >= entry.getValue().end ? null : entry.getValue();
    }

    void addStored(long offset, int codec) {
        var chunk = chunkOf(offset);
        if (chunk == null) return;
        chunk.lastStored = offset;
        chunk.lastCodec = codec;
    }

    /// How to compress a batch that has this record. Small records share batches, which follow the latest producer
    /// of their partition. The records of a large batch keep its codec.
    int codecOf(TargetPartition target, long offset) {
        var chunk = chunkOf(offset);
        if (chunk == null || chunk.sizeBytes <= DelaySchedule.MAX_SMALL_BYTES) return target.codec;
        return offset > chunk.lastStored ? chunk.lastCodec : target.codec;
    }

    void addCancellation(long offset) {
        var chunk = chunkOf(offset);
        if (chunk != null) chunk.cancellations++;
    }

    void addWaiting(TargetPartition target, LogRecord record, boolean isInTransaction) {
        long offset = record.offset();
        var chunk = chunkOf(offset);
        if (chunk == null) return;
        chunk.addWaiting(offset, record.sizeBytes() + RECORD_BYTES);
        chunk.earliestMs = Math.min(chunk.earliestMs, record.timestampMs());
        chunk.latestMs = Math.max(chunk.latestMs, record.timestampMs());
        chunk.targets |= target.bit();
        if (isInTransaction) chunk.setInTransaction(offset, true);
        waiting++;
    }

    /// The approximate size of a record in the log, without compression; 0 if it does not wait.
    long waitingBytes(long offset) {
        var chunk = chunkOf(offset);
        return chunk == null ? 0 : chunk.waitingBytes(offset);
    }

    /// All parts in which records of these partitions wait are read, whenever the records are due.
    void loadAll(List<TargetPartition> targets, long nowMs) {
        for (var chunk : withRecordsOf(targets)) isDueAt(chunk.first, nowMs);
    }

    /// The parts in which records of these partitions may wait.
    List<LogChunk> withRecordsOf(List<TargetPartition> targets) {
        if (targets.isEmpty()) return List.of();
        long bits = targets.stream().mapToLong(TargetPartition::bit).reduce(0, (left, right) -> left | right);
        return chunks.values().stream()
                .filter(chunk -> !chunk.isDone() && (chunk.targets & bits) != 0)
                .toList();
    }

    /// The first part that begins in this range, and in which records may wait for a partition with one of these
    /// [bits][TargetPartition#bit]; null for none.
    @Nullable
    LogChunk firstWaitingIn(OffsetRange range, long targetBits) {
        for (var chunk : chunks.subMap(range.first(), range.end()).values())
            if (!chunk.isDone() && (chunk.targets & targetBits) != 0) return chunk;
        return null;
    }

    boolean isWaiting(long offset) {
        var chunk = chunkOf(offset);
        return chunk != null && chunk.isWaiting(offset);
    }

    /// One past the last record of the log.
    long end() {
        return end;
    }

    /// The record does not wait any more. False if it did not wait.
    boolean remove(long offset) {
        var chunk = chunkOf(offset);
        if (chunk == null || !chunk.remove(offset)) return false;
        waiting--;
        markObsolete(offset);
        return true;
    }

    /// The record was delivered or cancelled, or never waited. Its part has to leave the log in time.
    void markObsolete(long offset) {
        var chunk = chunkOf(offset);
        if (chunk != null) chunk.obsoleteMs = Math.min(chunk.obsoleteMs, lastEntryMs);
    }

    long lastEntryMs() {
        return lastEntryMs;
    }

    /// How long obsolete records stay at least, because all records that wait may have to be read or copied.
    long erasureDelayMs() {
        long bytes = 0;
        for (var chunk : chunks.values()) bytes += chunk.waitingBytes();
        return ErasureDelay.forBytes(bytes);
    }

    /// The transaction of the record was committed.
    ///
    /// @param dueMs when the record is due, or earlier
    void release(long offset, long dueMs) {
        var chunk = chunkOf(offset);
        if (chunk == null || !chunk.isWaiting(offset)) return;
        chunk.setInTransaction(offset, false);
        isDueAt(offset, dueMs);
    }

    boolean canLoad(long offset) {
        var chunk = chunkOf(offset);
        return chunk != null && chunk.canLoad(offset);
    }

    void setLoaded(long offset, boolean isLoaded) {
        var chunk = chunkOf(offset);
        if (chunk != null) chunk.setLoaded(offset, isLoaded);
    }

    /// A record that is not loaded is due at this time.
    void isDueAt(long offset, long dueMs) {
        var chunk = chunkOf(offset);
        if (chunk == null) return;
        chunk.isDueAt(dueMs);
        nextDueMs = Math.min(nextDueMs, dueMs);
    }

    /// The part to read next: the one with the record that is due first, if that is before `timeMs`. Then
    /// [#onLoaded] or [#onNotLoaded] must be called.
    ///
    /// @param reserve tries to reserve memory for the part without compression; the runtime limits larger reads
    @Nullable
    OffsetRange nextToLoad(long timeMs, LongPredicate reserve) {
        if (loading != null || nextDueMs > timeMs) return null;
        LogChunk next = null;
        for (var chunk : chunks.values())
            if (!chunk.isMoving && (next == null || chunk.nextDueMs < next.nextDueMs)) next = chunk;
        nextDueMs = next == null ? LogChunk.NEVER : next.nextDueMs;
        if (next == null || nextDueMs > timeMs) return null;
        if (!reserve.test(Math.min(next.sizeBytes, DelaySchedule.MAX_SMALL_BYTES))) return null;
        if (next.equals(open) && next.sizeBytes >= MIN_CHUNK_BYTES) open = null;
        loading = next;
        loadingDueMs = next.nextDueMs;
        next.nextDueMs = LogChunk.NEVER;
        return new OffsetRange(next.first, next.end);
    }

    /// The part was read: the caller adds again when its records are due.
    void onLoaded() {
        if (loading != null) loading.onRead();
        endLoading();
    }

    /// The part could not be read. It is read again after a pause.
    void onNotLoaded(long nowMs) {
        if (loading != null) {
            loading.onNotRead(nowMs);
            isDueAt(loading.first, loading.pausedUntilMs() + LoadedRecords.READ_AHEAD_MS);
        }
        endLoading();
    }

    private void endLoading() {
        loading = null;
        loadingDueMs = LogChunk.NEVER;
    }

    /// The first part in which records wait, if they should be copied to the end of the log. One part moves at a
    /// time.
    ///
    /// @param dueMs records that are due before this time are not copied
    @Nullable
    OffsetRange nextToMove(long dueMs, long nowMs) {
        if (moving != null && !moving.isDone()) return null;
        moving = null;
        var first = firstWaiting();
        if (first == null || first.equals(loading)) return null;
        boolean isReady = first.isAtRest() && first.nextDueMs > dueMs && first.pausedUntilMs() <= nowMs;
        if (!isReady || !isOld(first, nowMs) || !(isMostlyDone(nowMs) || keepsObsolete(first, nowMs))) return null;
        if (first.equals(open)) open = null;
        first.isMoving = true;
        moving = first;
        return new OffsetRange(first.first, first.end);
    }

    /// The part could not be read. That is tried again after a pause.
    void onNotMoved(long nowMs) {
        var chunk = moving;
        moving = null;
        if (chunk == null) return;
        chunk.onNotRead(nowMs);
        chunk.isMoving = false;
        nextDueMs = Math.min(nextDueMs, chunk.nextDueMs);
    }

    /// Whether all records of the part that was to be moved are at the end of the log.
    boolean hasMoved() {
        return moving != null && moving.isDone();
    }

    private @Nullable LogChunk firstWaiting() {
        for (var chunk : chunks.values()) if (!chunk.isDone()) return chunk;
        return null;
    }

    /// No record before this offset waits.
    long firstWaitingOffset() {
        var first = firstWaiting();
        return first == null ? end : first.first;
    }

    private boolean isOld(LogChunk chunk, long nowMs) {
        return nowMs - chunk.writtenMs >= keptMs || activeMs - chunk.activeMs >= keptMs;
    }

    /// Whether `first`, in which records wait, keeps records in the log that have been obsolete for too long.
    private boolean keepsObsolete(LogChunk first, long nowMs) {
        long latestMs = nowMs - Math.max(keptMs, erasureDelayMs());
        return chunks.tailMap(first.first).values().stream().anyMatch(chunk -> chunk.obsoleteMs <= latestMs);
    }

    /// Counts only what could be deleted by now.
    private boolean isMostlyDone(long nowMs) {
        long allBytes = 0;
        long waitingBytes = 0;
        long cancellations = 0;
        for (var chunk : chunks.values()) {
            if (!isOld(chunk, nowMs)) break;
            allBytes += chunk.sizeBytes;
            cancellations += chunk.cancellations;
            waitingBytes += chunk.waitingBytes();
        }
        if (cancellations > MIN_CANCELLATIONS_TO_MOVE && waitingBytes <= MOVED_BYTES_PER_CANCELLATION * cancellations)
            return true;
        return allBytes > MIN_BYTES_TO_MOVE && allBytes > 2 * waitingBytes;
    }

    /// Removes the first parts in which nothing waits.
    ///
    /// @param limit parts with this offset or later ones are kept
    /// @return the new beginning of the log
    long removeDone(long limit, long nowMs) {
        long start = firstNeeded(limit, nowMs);
        chunks.headMap(start).clear();
        if (chunks.isEmpty()) open = null;
        return start;
    }

    private long firstNeeded(long limit, long nowMs) {
        long start = chunks.isEmpty() ? end : chunks.firstKey();
        for (var chunk : chunks.values()) {
            if (!chunk.needsPrevious) start = chunk.first;
            boolean isNeeded = !chunk.isDone() || chunk.end > limit || !isOld(chunk, nowMs);
            if (isNeeded) return start;
        }
        return end;
    }

    /// The log is deleted from this offset to its present end at once, or not at all.
    void keepTogetherFrom(long offset) {
        for (var chunk : chunks.tailMap(offset, false).values()) chunk.needsPrevious = true;
    }

    /// When the first record is due that is not loaded, or earlier.
    long nextDueMs() {
        return Math.min(nextDueMs, loadingDueMs);
    }

    /// The same without the part that is being read.
    long nextToLoadDueMs() {
        return loading == null ? nextDueMs : LogChunk.NEVER;
    }

    long waiting() {
        return waiting;
    }
}
