package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.Discarded;
import io.millrace.coordinator.delay.DelayLogEntry.Swept;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.LogRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Lets a schedule forget cancellations: reads the log before them, and writes which records they have cancelled.
/// The records that go on waiting are not written again, and parts are not read again if their
/// [KeyFingerprints] rule out all cancelled keys.
///
/// A sweep begins after many cancellations, or when the first of them has waited for its erasure delay.
///
/// Every record that an earlier cancellation applies to has a [Discarded] entry before the [Swept] entry. So a
/// leader that replays the log forgets the same cancellations, and needs no more memory than its predecessor.
final class CancellationSweep {

    private static final long IDLE = -1;
    private static final int[] NO_KEYS = {};

    /// After so many skipped parts the next part is read anyway, so that the loop serves requests in between.
    private static final int MAX_SKIPPED = 64;

    private final ChunkIndex chunks;
    private final TargetPartitions targets;
    private final KeyFingerprints waitingKeys;
    private final int cancellationsPerSweep;

    /// In the order in which they have to be written. [#take] empties it in each round of the schedule.
    private final List<DelayLogEntry> unwritten = new ArrayList<>();

    /// The cancellations since the last sweep began. Forgotten cancellations count too, because the next leader
    /// may remember them during its replay.
    private long unswept;

    /// The timestamp of the first of these cancellations.
    private long firstUnsweptMs;

    /// When it is checked next whether these cancellations are overdue.
    private long nextCheckMs;

    /// The running sweep covers the cancellations before this offset.
    private long end = IDLE;

    /// The running sweep has read the parts that begin before this offset.
    private long position;

    /// Whether the running sweep only waits for the commit of its [Swept] entry.
    private boolean isFinished;

    /// The [bits][TargetPartition#bit] of the partitions that had cancellations when the running sweep began.
    private long targetBits;

    /// The sorted fingerprints of the keys that were cancelled then.
    private int[] cancelledKeys = NO_KEYS;

    private @Nullable LogChunk reading;

    CancellationSweep(
            ChunkIndex chunks, TargetPartitions targets, KeyFingerprints waitingKeys, int cancellationsPerSweep) {
        this.waitingKeys = waitingKeys;
        this.chunks = chunks;
        this.targets = targets;
        this.cancellationsPerSweep = cancellationsPerSweep;
    }

    /// The part of the log to read next; null for none. Then [#onRead] or [#onNotRead] must be called.
    @Nullable
    OffsetRange next(long nowMs) {
        if (end == IDLE && (unswept > cancellationsPerSweep || isOverdue(nowMs))) begin();
        if (end == IDLE || reading != null || isFinished) return null;
        var chunk = skipToCandidate();
        if (chunk == null) {
            cancelledKeys = NO_KEYS;
            isFinished = true;
            unwritten.add(new Swept(end));
            return null;
        }
        if (chunk.pausedUntilMs() > nowMs) return null;
        reading = chunk;
        return new OffsetRange(chunk.first, chunk.end);
    }

    /// A cancelled record counts as waiting until it is swept or due, and cannot leave the log before.
    private boolean isOverdue(long nowMs) {
        if (unswept == 0 || nowMs - firstUnsweptMs < chunks.shortMs() || nowMs < nextCheckMs) return false;
        nextCheckMs = nowMs + chunks.shortMs();
        return nowMs - firstUnsweptMs >= chunks.erasureDelayMs();
    }

    private @Nullable LogChunk skipToCandidate() {
        for (int skipped = 0; ; skipped++) {
            var chunk = chunks.firstWaitingIn(new OffsetRange(position, end), targetBits);
            if (chunk == null || skipped == MAX_SKIPPED || waitingKeys.mayContainAny(chunk, cancelledKeys))
                return chunk;
            position = chunk.first + 1;
        }
    }

    private void begin() {
        end = chunks.end();
        position = 0;
        isFinished = false;
        targetBits = targets.bitsWithCancellations();
        cancelledKeys = targets.cancelledFingerprints();
        unswept = 0;
    }

    /// The records wait until their entries are committed, because a copy may be on its way to the log.
    ///
    /// @param part all records of the range from [#next]
    void onRead(List<LogRecord> part) {
        if (reading == null) throw new IllegalStateException("no part is being read");
        var sequence = new EntrySequence();
        var fingerprints = IntStream.builder();
        for (var record : part) {
            var key = record.key();
            if (sequence.next(record) != null || key == null || !reading.isWaiting(record.offset())) continue;
            int fingerprint = KeyHash.of(key).fingerprint();
            fingerprints.add(fingerprint);
            if (Arrays.binarySearch(cancelledKeys, fingerprint) >= 0)
                discardIfCancelled(targets.get(sequence.stored().target()), record);
        }
        if (!part.isEmpty())
            waitingKeys.put(
                    reading, part.getLast().offset() + 1, fingerprints.build().toArray());
        position = reading.first + 1;
        reading.onRead();
        reading = null;
    }

    /// The part is read again after a pause.
    void onNotRead(long nowMs) {
        if (reading != null) reading.onNotRead(nowMs);
        reading = null;
    }

    /// Notes that a record is not delivered if its key was cancelled. Adjacent records share an entry.
    void discardIfCancelled(TargetPartition target, LogRecord record) {
        if (!target.isKeyCancelled(record, record.offset())) return;
        long first = record.offset();
        if (!unwritten.isEmpty()
                && unwritten.getLast() instanceof Discarded(var _, var previous)
                && previous.end() == first) {
            unwritten.removeLast();
            first = previous.first();
        }
        unwritten.add(new Discarded(target.id, new OffsetRange(first, record.offset() + 1)));
    }

    void onCancellation() {
        if (unswept++ == 0) firstUnsweptMs = chunks.lastEntryMs();
    }

    void onCommitted(Swept entry) {
        targets.forgetCancellationsBefore(entry.end());
        // an entry of an earlier leader covers an unknown part of the count
        if (end == IDLE) unswept = targets.cancellations();
        end = IDLE;
    }

    /// Whether a sweep is running or due.
    boolean isNeeded() {
        return end != IDLE || unswept > cancellationsPerSweep;
    }

    /// The entries to write to the log, in this order.
    List<DelayLogEntry> take() {
        var taken = List.copyOf(unwritten);
        unwritten.clear();
        return taken;
    }
}
