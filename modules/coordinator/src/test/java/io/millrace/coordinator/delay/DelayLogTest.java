package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.coordinator.delay.DelaySchedule.Delivery;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The schedule on a log in memory, in which every entry is committed at once.
abstract class DelayLogTest {

    static final PartitionId ORDERS = new PartitionId(new Uuid(1, 2), 3);
    static final long NOW = 1_000_000;
    private static final int VALUE_BYTES = 1_000;

    final List<LogRecord> log = new ArrayList<>();
    DelaySchedule schedule = new DelaySchedule(7, new DueRecordMemory(8 << 20));
    private int nextSequence;

    /// Whether the cluster has a feature level at which several batches may be in flight.
    boolean mayOverlap = true;

    void write(DelayLogEntry entry, List<LogRecord> records, long nowMs) {
        var all = new ArrayList<>(List.of(DelayLogCodec.encode(entry, nowMs)));
        all.addAll(records);
        for (var record : all) {
            var stored =
                    new LogRecord(log.size(), record.timestampMs(), record.key(), record.value(), record.headers());
            log.add(stored);
            schedule.apply(stored, nowMs);
        }
    }

    void store(long... dueMs) {
        store(new SourceBatch(5, (short) 0, nextSequence++, false, 0), dueMs);
    }

    void store(SourceBatch source, long... dueMs) {
        var records = new ArrayList<LogRecord>();
        for (long due : dueMs) records.add(LogRecord.of(due, ByteBuffer.allocate(4), ByteBuffer.allocate(VALUE_BYTES)));
        write(new Stored(ORDERS, 1, source, records.size(), List.of()), records, NOW);
    }

    /// Reads what is due soon, and delivers what is due.
    List<Delivery> deliver(long nowMs) {
        var delivered = new ArrayList<Delivery>();
        while (true) {
            for (var range = schedule.nextToLoad(nowMs); range != null; range = schedule.nextToLoad(nowMs))
                schedule.onLoaded(read(range), nowMs);
            var decided = schedule.decide(nowMs, log.size());
            for (var entry : decided) write(entry, List.of(), nowMs);
            var committed = schedule.takeUnsent(NOW);
            if (committed.isEmpty()) return delivered;
            delivered.addAll(committed);
            committed.forEach(schedule::confirm);
        }
    }

    /// Lets a sweep run to its end, if one is due.
    void sweep() {
        for (var range = schedule.nextToSweep(NOW); range != null; range = schedule.nextToSweep(NOW))
            schedule.onSwept(read(range));
        for (var entry : schedule.takeDiscarded()) write(entry, List.of(), NOW);
    }

    List<LogRecord> read(OffsetRange range) {
        return log.subList((int) range.first(), (int) range.end());
    }

    void replay() {
        replayFrom(0);
    }

    /// The records before this offset are deleted.
    void replayFrom(long offset) {
        schedule = new DelaySchedule(7, new DueRecordMemory(8 << 20));
        for (var record : log.subList((int) offset, log.size())) schedule.apply(record, NOW);
        schedule.onReplayed();
        if (mayOverlap) schedule.allowOverlaps();
    }

    static List<Long> offsets(List<Delivery> deliveries) {
        return deliveries.stream()
                .flatMap(delivery -> delivery.entry().offsets().stream())
                .toList();
    }

    static DelayLogEntry assertNotNullEntry(@Nullable DelayLogEntry entry) {
        return Objects.requireNonNull(entry);
    }

    /// Decides what is due, and commits it.
    void decide(long nowMs) {
        for (var entry : schedule.decide(nowMs, log.size())) write(entry, List.of(), nowMs);
    }
}
