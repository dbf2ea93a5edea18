package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.TargetPartition.DueRecord;
import io.millrace.model.record.LogRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The records that are in memory because they are due soon, ordered by time. Also counts the memory of those that are
/// being delivered.
///
/// The more they take, the closer to its due time another one is read. Otherwise records could fill the memory before
/// others are read that are due earlier.
final class LoadedRecords {

    /// Records that are due within this time are kept in memory.
    static final long LOOKAHEAD_MS = 2_000;

    /// How long before it is due a record is read, unless it is in memory. Shorter than [#LOOKAHEAD_MS], so that a
    /// part of the log is not read again for each of its records.
    static final long READ_AHEAD_MS = 1_000;

    private static final long SHORT_LOOKAHEAD_MS = 250;
    private static final long SHORT_READ_AHEAD_MS = 100;

    /// What a record in memory takes besides its contents.
    private static final int OVERHEAD_BYTES = 300;

    private static final int MAX_BATCH_RECORDS = 5_000;
    private static final long MAX_BATCH_BYTES = 1 << 20;

    /// The partitions for which records are loaded, by the time when the first one is due.
    private final TreeSet<TargetPartition> targets =
            new TreeSet<>(Comparator.comparingLong((TargetPartition target) -> target.firstDueMs)
                    .thenComparingLong(target -> target.number));

    private final DueRecordMemory memory;

    /// What the records of this log take of it.
    private long usedBytes;

    /// How much of that is reserved for the part of the log that is being read.
    private long readBytes;

    LoadedRecords(DueRecordMemory memory) {
        this.memory = memory;
    }

    private void use(long bytes) {
        usedBytes += bytes;
        memory.use(bytes);
    }

    /// Reserves memory for the part of the log that is read next, until [#onReadEnded].
    boolean tryReserveForRead(long bytes) {
        if (!memory.tryUse(bytes)) return false;
        usedBytes += bytes;
        readBytes = bytes;
        return true;
    }

    void onReadEnded() {
        use(-readBytes);
        readBytes = 0;
    }

    /// Gives back all memory. Nothing may be called afterwards.
    void close() {
        use(-usedBytes);
    }

    private static long sizeOf(LogRecord record) {
        return record.sizeBytes() + OVERHEAD_BYTES;
    }

    /// Whether a record that is due in so many milliseconds is kept in memory.
    boolean takes(long remainingMs) {
        return !isFull() && remainingMs <= (memory.usedPart() < 0.75 ? LOOKAHEAD_MS : SHORT_LOOKAHEAD_MS);
    }

    long readAheadMs() {
        return memory.usedPart() <= 0.5 ? READ_AHEAD_MS : SHORT_READ_AHEAD_MS;
    }

    boolean isFull() {
        return memory.usedPart() >= 1;
    }

    void add(TargetPartition target, DueRecord due) {
        use(sizeOf(due.record()));
        boolean isFirst = due.record().timestampMs() < target.firstDueMs;
        if (isFirst) targets.remove(target);
        target.due.add(due);
        if (isFirst) addByTime(target);
    }

    /// Must follow each change of the first record, before which the partition must be removed from [#targets].
    private void addByTime(TargetPartition target) {
        var first = target.due.peek();
        target.firstDueMs = first == null ? LogChunk.NEVER : first.record().timestampMs();
        if (first != null) targets.add(target);
    }

    /// Removes the records of a partition to which the condition applies.
    void removeIf(TargetPartition target, Predicate<DueRecord> condition, Consumer<DueRecord> onRemoved) {
        if (target.due.isEmpty()) return;
        targets.remove(target);
        target.due.removeIf(due -> {
            if (!condition.test(due)) return false;
            use(-sizeOf(due.record()));
            onRemoved.accept(due);
            return true;
        });
        addByTime(target);
    }

    /// The records for the next batch, in their order. They count until they are [released][#release]. A record
    /// that is not whole comes alone.
    List<DueRecord> take(TargetPartition target, long nowMs) {
        var taken = new ArrayList<DueRecord>();
        long bytes = 0;
        targets.remove(target);
        for (var next = target.due.peek(); next != null; next = target.due.peek()) {
            bytes += next.isWhole() ? next.record().sizeBytes() : DelaySchedule.MAX_SMALL_BYTES;
            boolean isFull = taken.size() == MAX_BATCH_RECORDS || (!taken.isEmpty() && bytes > MAX_BATCH_BYTES);
            if (isFull || next.record().timestampMs() > nowMs) break;
            taken.add(target.due.remove());
        }
        addByTime(target);
        return taken;
    }

    /// These records are not in memory any more.
    void release(List<LogRecord> records) {
        for (var record : records) use(-sizeOf(record));
    }

    /// The partitions with a record that is due, the earliest first.
    List<TargetPartition> dueTargets(long nowMs) {
        var found = new ArrayList<TargetPartition>();
        for (var target : targets) {
            if (target.firstDueMs > nowMs) break;
            found.add(target);
        }
        return found;
    }

    /// When the first record is due; [LogChunk#NEVER] for none.
    long firstDueMs() {
        return targets.isEmpty() ? LogChunk.NEVER : targets.first().firstDueMs;
    }

    /// When the next batch can be decided, if nothing happens before.
    ///
    /// @param mayOverlap see [DelaySchedule#allowOverlaps]
    long nextDecisionMs(boolean mayOverlap) {
        long next = LogChunk.NEVER;
        for (var target : targets) {
            if (target.firstDueMs >= next) break;
            if (target.batches.takesMore(mayOverlap)) next = target.firstDueMs;
        }
        return next;
    }
}
