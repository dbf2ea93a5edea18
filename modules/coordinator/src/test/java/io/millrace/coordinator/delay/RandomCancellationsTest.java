package io.millrace.coordinator.delay;

import static io.millrace.coordinator.delay.CancellationSweepTest.NO_PRODUCER;
import static io.millrace.coordinator.delay.CancellationSweepTest.cancellation;
import static io.millrace.coordinator.delay.CancellationSweepTest.key;
import static io.millrace.coordinator.delay.DelayLogTest.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.delay.DelayLogEntry.Delivered;
import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.coordinator.delay.DelayLogEntry.TransactionEnded;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Cancellations, retries, sweeps, moves, counts and transactions, with late commits, late reads and changing
/// leaders.
class RandomCancellationsTest {

    private static final Uuid TOPIC = new Uuid(1, 2);
    private static final long DUE_MS = NOW + 1_000_000_000;

    /// Large enough that the log has many parts, and that records move.
    private static final ByteBuffer VALUE = ByteBuffer.allocate(400_000);

    @Test
    void exactlyTheRecordsThatAreNotCancelledAreDeliveredOnce() {
        int copies = 0;
        for (long seed = 0; seed < 60; seed++) copies += new Run(seed).check();
        assertTrue(copies > 0, "no record has moved");
    }

    private record Batch(DelayLogEntry entry, List<LogRecord> records) {}

    private record Key(PartitionId target, @Nullable ByteBuffer key) {}

    private static final class Run {
        private final long seed;
        private final SplittableRandom random;
        private final List<LogRecord> log = new ArrayList<>();
        private final ArrayDeque<Batch> uncommitted = new ArrayDeque<>();
        private final List<Runnable> reads = new ArrayList<>();

        /// The records that have to be delivered. Their due times identify them.
        private final Map<Key, List<Long>> expected = new HashMap<>();

        private final List<Long> delivered = new ArrayList<>();
        private final Set<SourceBatch> committed = new HashSet<>();

        /// The batches that producers will send again, by the time of the retry.
        private final Map<Long, Batch> retries = new HashMap<>();

        private DelaySchedule schedule = newSchedule();
        private long logStart;
        private long nowMs = NOW;
        private int nextId;
        private int copies;

        Run(long seed) {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
            schedule.onReplayed();
        }

        private static DelaySchedule newSchedule() {
            return new DelaySchedule(7, new DueRecordMemory(1L << 40), Duration.ofMinutes(10), 5);
        }

        /// Returns how many batches were copies.
        int check() {
            for (int step = 0; step < 2_000; step++) step();
            for (int index = 0; index < 2; index++) endTransaction(new PartitionId(TOPIC, index));
            while (!uncommitted.isEmpty()) commit();
            changeLeader();
            deliverAll();
            var remaining = new TreeSet<Long>();
            expected.values().forEach(remaining::addAll);
            assertEquals(List.copyOf(remaining), delivered.stream().sorted().toList(), "seed " + seed);
            return copies;
        }

        private void step() {
            nowMs += 2_000;
            var target = new PartitionId(TOPIC, random.nextInt(2));
            switch (random.nextInt(16)) {
                case 0, 1, 2 -> store(target, NO_PRODUCER);
                case 3 -> store(target, new SourceBatch(nextId, (short) 0, 0, random.nextInt(20) == 0, 0));
                case 4, 5, 6 ->
                    append(new Stored(target, 1, NO_PRODUCER, 1, List.of()), List.of(cancellation(random.nextInt(20))));
                case 7, 8, 9 -> {
                    for (int count = random.nextInt(12); count > 0 && !uncommitted.isEmpty(); count--) commit();
                }
                case 10, 11, 12, 13 -> work();
                case 14 -> endTransaction(target);
                default -> {
                    if (random.nextInt(4) == 0) changeLeader();
                    else if (random.nextInt(4) == 0) count();
                }
            }
            if (random.nextInt(16) == 0) reschedule(target, random.nextInt(40));
            var retry = retries.remove(nowMs);
            if (retry != null) uncommitted.addLast(retry);
            if (!reads.isEmpty() && random.nextBoolean())
                reads.remove(random.nextInt(reads.size())).run();
        }

        private void store(PartitionId target, SourceBatch source) {
            var records = new ArrayList<LogRecord>();
            for (int count = random.nextInt(1, 3); count > 0; count--)
                records.add(
                        LogRecord.of(DUE_MS + nextId++, key(random.nextInt(random.nextInt(20) == 0 ? 40 : 20)), VALUE));
            append(new Stored(target, 1, source, records.size(), List.of()), records);
        }

        private void reschedule(PartitionId target, int key) {
            var source = new SourceBatch(Long.MAX_VALUE, (short) 0, nextId, false, 0);
            var records = List.of(cancellation(key), LogRecord.of(DUE_MS + nextId++, key(key), VALUE));
            append(new Stored(target, 1, source, records.size(), List.of()), records);
            retries.put(nowMs + 2_000L * random.nextInt(40), uncommitted.getLast());
            while (!uncommitted.isEmpty()) commit();
        }

        /// Commits the open transactions, also those whose earlier marker a leader has lost.
        private void endTransaction(PartitionId target) {
            while (!uncommitted.isEmpty()) commit();
            for (var aborted : schedule.endDeleted((partition, _) -> partition.equals(target)))
                append(new TransactionEnded(target, aborted.producerId(), 1, true, false), List.of());
        }

        private void work() {
            readLater(schedule.nextToSweep(nowMs), records -> {
                if (random.nextInt(20) == 0) schedule.onNotSwept(nowMs);
                else schedule.onSwept(records);
            });
            for (var entry : schedule.takeDiscarded()) append(entry, List.of());
            readLater(
                    schedule.nextToMove(nowMs),
                    records -> schedule.move(records).forEach(moved -> append(moved.entry(), moved.records())));
            logStart = Math.max(logStart, schedule.deletableEnd(nowMs));
        }

        private void readLater(@Nullable OffsetRange range, Consumer<List<LogRecord>> whenRead) {
            if (range != null) reads.add(() -> whenRead.accept(read(range)));
        }

        private List<LogRecord> read(OffsetRange range) {
            return log.subList((int) range.first(), (int) range.end());
        }

        private void count() {
            var scan = schedule.count(TOPIC);
            for (var range = scan.next(); range != null; range = scan.next()) scan.onRead(read(range));
        }

        private void append(DelayLogEntry entry, List<LogRecord> records) {
            uncommitted.addLast(new Batch(entry, records));
        }

        private void commit() {
            var batch = uncommitted.removeFirst();
            apply(DelayLogCodec.encode(batch.entry(), nowMs));
            batch.records().forEach(this::apply);
            if (batch.entry() instanceof Delivered entry)
                for (long offset : entry.offsets())
                    delivered.add(log.get((int) offset).timestampMs());
            if (!(batch.entry() instanceof Stored stored)) return;
            if (stored.source().producerId() >= 0 && !committed.add(stored.source())) return;
            if (!stored.replaced().isEmpty()) copies++;
            else for (var record : batch.records()) expect(new Key(stored.target(), record.key()), record);
        }

        private void expect(Key key, LogRecord record) {
            if (record.value() == null) expected.remove(key);
            else expected.computeIfAbsent(key, _ -> new ArrayList<>()).add(record.timestampMs());
        }

        private void apply(LogRecord record) {
            log.add(new LogRecord(log.size(), record.timestampMs(), record.key(), record.value(), record.headers()));
            schedule.apply(Objects.requireNonNull(log.getLast()), nowMs);
        }

        private void changeLeader() {
            uncommitted.clear();
            reads.clear();
            schedule = newSchedule();
            for (var record : read(new OffsetRange(logStart, log.size()))) schedule.apply(record, nowMs);
            schedule.onReplayed();
        }

        private void deliverAll() {
            nowMs = DUE_MS + nextId;
            for (var range = schedule.nextToLoad(nowMs); range != null; range = schedule.nextToLoad(nowMs))
                schedule.onLoaded(read(range), nowMs);
            for (var due = schedule.decide(nowMs, log.size());
                    !due.isEmpty();
                    due = schedule.decide(nowMs, log.size())) {
                for (var entry : due) append(entry, List.of());
                while (!uncommitted.isEmpty()) commit();
                schedule.takeUnsent(nowMs).forEach(schedule::confirm);
            }
        }
    }
}
