package io.millrace.coordinator.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.model.HeapSize;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What cancellations cost.
class CancellationSweepTest extends DelayLogTest {

    static final SourceBatch NO_PRODUCER = new SourceBatch(-1, (short) -1, -1, false, 0);
    private static final long DUE_MS = NOW + 3_600_000;
    private static final ByteBuffer VALUE = ByteBuffer.allocate(1_000);

    static ByteBuffer key(int key) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(key).flip();
    }

    static LogRecord cancellation(int key) {
        return new LogRecord(-1, NOW, key(key), null, List.of(new LogRecord.Header("deliver-cancel", null)));
    }

    private void write(int first, int end, IntFunction<LogRecord> record) {
        for (int from = first; from < end; from += 100) {
            var records = IntStream.range(from, Math.min(end, from + 100))
                    .mapToObj(record)
                    .toList();
            write(new Stored(ORDERS, 1, NO_PRODUCER, records.size(), List.of()), records, NOW);
        }
    }

    private void storeKeys(int count) {
        write(0, count, key -> LogRecord.of(DUE_MS, key(key), VALUE));
    }

    @Test
    void writesFollowTheCancellationsAndAReplayForgetsThem() {
        replay();
        storeKeys(5_000);
        int written = 0;
        for (int first = 4_000; first < 114_000; first += 1_000) {
            write(first, first + 1_000, CancellationSweepTest::cancellation);
            int end = log.size();
            assertNull(schedule.nextToMove(NOW));
            sweep();
            written += log.size() - end;
            assertFalse(schedule.isFull());
        }
        assertEquals(10 + 5, written, "an entry for each cancelled batch, and for each sweep");
        replay();
        assertEquals(4_000, schedule.waiting());
        HeapSize.assertAtMost(1 << 20, HeapSize.of(schedule), schedule);
        assertEquals(4_000, offsets(deliver(DUE_MS)).size());
    }

    @Test
    void aLaterSweepSkipsMostPartsWithoutCancelledKeys() {
        replay();
        storeKeys(30_000);
        long before = HeapSize.of(schedule);
        write(30_000, 51_000, CancellationSweepTest::cancellation);
        sweep();
        HeapSize.assertAtMost(4 * 30_000 + 110 * KeyFingerprints.CHUNK_BYTES, HeapSize.of(schedule) - before, schedule);

        write(29_000, 50_000, CancellationSweepTest::cancellation);
        write(7, 8, CancellationSweepTest::cancellation);
        int reads = 0;
        for (var range = schedule.nextToSweep(NOW); range != null; range = schedule.nextToSweep(NOW), reads++)
            schedule.onSwept(read(range));
        sweep();

        assertTrue(reads <= 10, reads + " of 100 parts were read");
        assertEquals(28_999, offsets(deliver(DUE_MS)).size());
    }

    @Test
    void aSmallBacklogMovesSoThatAReleaseWithoutSweepsCanReplayTheLog() {
        replay();
        storeKeys(20_000); // too many to be moved already for the erasure of the cancellations
        long later = NOW + ChunkIndex.KEPT_MS;
        write(20_000, 219_000, CancellationSweepTest::cancellation);
        assertNull(schedule.nextToMove(later));
        write(219_000, 221_000, CancellationSweepTest::cancellation);
        assertNotNull(schedule.nextToMove(later));
    }

    @Test
    void aCancelledKeyTakesAHundredBytes() {
        replay();
        storeKeys(1);
        long before = HeapSize.of(schedule);
        write(1, 3_100, CancellationSweepTest::cancellation);
        HeapSize.assertAtMost(100 * 3_100, HeapSize.of(schedule) - before, schedule);
    }

    @Test
    void aWaitingRecordTakesAFewBytes() {
        replay();
        long before = HeapSize.of(schedule);
        storeKeys(30_000);
        HeapSize.assertAtMost(3 * 30_000, HeapSize.of(schedule) - before, schedule);
    }
}
