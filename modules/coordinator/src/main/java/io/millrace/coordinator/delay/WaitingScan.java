package io.millrace.coordinator.delay;

import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedRecord;
import io.millrace.model.delay.PageCollector;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Counts or lists the records of one topic that wait in a log. The caller reads the parts that [#next] names,
/// while the schedule goes on.
///
/// Parts are read in the order of their first due times, and only if they can change the result. A count also
/// reads the parts before a new cancellation, to remove the cancelled records. A count of one key reads all parts.
public final class WaitingScan {
    private final ChunkIndex chunks;
    private final WaitingRecords waiting;
    private final List<TargetPartition> targets;
    private final Map<PartitionId, TargetPartition> targetsById = new HashMap<>();
    /// Null for a count.
    private final @Nullable PageCollector page;
    /// Null unless only the records with this key are counted.
    private final @Nullable ByteBuffer key;
    /// The records with that key, by the first offset of their part and their place in it. A record may move to
    /// the end of the log and be found twice, so they are counted at the end.
    private final Map<Long, BitSet> matches = new TreeMap<>();
    /// The end of the log when the scan began.
    private final long startEnd;
    /// Parts before this offset may have cancelled records that still count; 0 for none.
    private final long sweepEnd;

    private final ArrayDeque<LogChunk> unread = new ArrayDeque<>();
    private @Nullable LogChunk reading;
    private long readingEnd;
    private boolean hasNewParts;
    private long nextDueMs = LogChunk.NEVER;
    /// Cancelled records that cannot be removed now.
    private final List<Long> unswept = new ArrayList<>();

    WaitingScan(
            ChunkIndex chunks,
            WaitingRecords waiting,
            List<TargetPartition> targets,
            @Nullable PageCollector page,
            @Nullable ByteBuffer key) {
        this.key = key;
        this.chunks = chunks;
        this.waiting = waiting;
        this.targets = targets;
        this.page = page;
        this.startEnd = chunks.end();
        this.sweepEnd = targets.stream()
                .filter(target -> target.cancelledEnd > target.sweptEnd)
                .mapToLong(target -> target.cancelledEnd)
                .max()
                .orElse(0);
        for (var target : targets) targetsById.put(target.id, target);
        addPartsFrom(0);
    }

    private void addPartsFrom(long offset) {
        chunks.withRecordsOf(targets).stream()
                .filter(chunk -> chunk.end > offset)
                .sorted(Comparator.comparingLong(chunk -> chunk.earliestMs))
                .forEach(unread::add);
    }

    /// The part of the log to pass to [#onRead]; null when the [#result] is known.
    public @Nullable OffsetRange next() {
        for (var chunk = unread.poll(); chunk != null; chunk = unread.poll()) {
            if (chunk.isDone() || !mayChangeResult(chunk)) continue;
            reading = chunk;
            readingEnd = chunk.end;
            return new OffsetRange(chunk.first, chunk.end);
        }
        if (hasNewParts) return null;
        // records may have moved to the end of the log before their part was read
        hasNewParts = true;
        addPartsFrom(startEnd);
        return next();
    }

    private boolean mayChangeResult(LogChunk chunk) {
        if (key != null) return true;
        return page == null
                ? chunk.first < sweepEnd || chunk.earliestMs < nextDueMs
                : page.takes(chunk.earliestMs, chunk.latestMs);
    }

    /// @param records all records of the range from [#next]
    public void onRead(List<LogRecord> records) {
        var chunk = Objects.requireNonNull(reading);
        var sequence = new EntrySequence();
        long earliestMs = LogChunk.NEVER;
        for (var record : records) {
            if (sequence.next(record) != null || !chunk.isWaiting(record.offset())) continue;
            var target = targetsById.get(sequence.stored().target());
            if (target != null) visit(chunk, target, record, sequence.arrivalOf(record));
            if (chunk.isWaiting(record.offset())) earliestMs = Math.min(earliestMs, record.timestampMs());
        }
        if (chunk.end == readingEnd) chunk.earliestMs = earliestMs;
    }

    private void visit(LogChunk chunk, TargetPartition target, LogRecord record, long arrival) {
        long offset = record.offset();
        if (target.isCancelled(record, offset)) {
            // A copy or a delivery may be on its way to the log. Until then the cancellation must not be forgotten.
            if (chunk.isMoving || chunk.isLoaded(offset)) unswept.add(offset);
            else waiting.removeCancelled(target, record);
        } else if (!chunk.isInTransaction(offset)) {
            nextDueMs = Math.min(nextDueMs, record.timestampMs());
            if (page != null) page.add(DelayedRecord.of(target.id.index(), arrival, record));
            if (key != null && key.equals(record.key()))
                matches.computeIfAbsent(chunk.first, _ -> new BitSet()).set(Math.toIntExact(offset - chunk.first));
        }
    }

    /// Call it when [#next] has returned null.
    public DelayedAnswer result() {
        if (page != null) return page.result();
        if (key != null)
            return new DelayedAnswer.Matched(matches.entrySet().stream()
                    .flatMapToLong(part -> part.getValue().stream().mapToLong(place -> part.getKey() + place))
                    .filter(chunks::isWaiting)
                    .count());
        long count = -unswept.stream().distinct().filter(chunks::isWaiting).count();
        for (var target : targets) {
            if (unswept.isEmpty()) target.sweptEnd = Math.max(target.sweptEnd, sweepEnd);
            count += target.waiting
                    - target.transactions.offsets().filter(chunks::isWaiting).count();
        }
        return count == 0 ? DelayedAnswer.Counted.NONE : new DelayedAnswer.Counted(count, nextDueMs);
    }
}
