package io.millrace.coordinator.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.delay.DelayLogEntry.Confirmed;
import io.millrace.coordinator.delay.DelayLogEntry.Delivered;
import io.millrace.coordinator.delay.DelayLogEntry.Discarded;
import io.millrace.coordinator.delay.DelayLogEntry.ReplacedRecord;
import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.coordinator.delay.DelayLogEntry.TransactionEnded;
import io.millrace.model.HeapSize;
import io.millrace.model.OffsetRange;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Which records wait, and when they are delivered.
class DelayScheduleTest extends DelayLogTest {

    @Test
    void everyEntryCanBeReadAgain() {
        var source = new SourceBatch(1L << 40, (short) 7, 9, true, 4);
        for (var entry : List.of(
                new Stored(ORDERS, 1L << 50, source, 0, List.of()),
                new Stored(ORDERS, 2, source, 1, List.of(new ReplacedRecord(5, 3))),
                new TransactionEnded(ORDERS, 8, 1 << 15, true, false),
                new TransactionEnded(ORDERS, 8, 1 << 15, false, true),
                new Delivered(ORDERS, 1L << 61, 77, List.of(4L, 2L)),
                new Confirmed(List.of(6L)),
                new Confirmed(List.of()),
                new DelayLogEntry.Swept(1L << 40),
                new DelayLogEntry.Purged(ORDERS.topicId()),
                new Discarded(ORDERS, new OffsetRange(1L << 40, (1L << 40) + 3))))
            assertEquals(entry, DelayLogCodec.decode(DelayLogCodec.encode(entry, NOW)));
    }

    /// The bytes on disk never change: a newer release has to read them.
    @Test
    void theFormatIsFixed() {
        var source = new SourceBatch(6, (short) 7, 8, true, 4);
        assertFormat(
                0,
                new Stored(ORDERS, 5, source, 1, List.of(new ReplacedRecord(10, 11))),
                "00000000000000010000000000000002000000030000000000000005000000000000000600070000"
                        + "000801040000000100000001000000000000000a000000000000000b");
        assertFormat(
                1,
                new TransactionEnded(ORDERS, 6, 7, true, false),
                "000000000000000100000000000000020000000300000000000000060000000701");
        assertFormat(
                2,
                new Delivered(ORDERS, 6, 7, List.of(8L)),
                "00000000000000010000000000000002000000030000000000000006000000070000000100000000" + "00000008");
        assertFormat(5, new DelayLogEntry.Purged(ORDERS.topicId()), "00000000000000010000000000000002");
        assertFormat(3, new DelayLogEntry.Swept(6), "000000000000000000000006");
        assertFormat(3, new Confirmed(List.of(6L)), "000000010000000000000006");
        assertFormat(
                4,
                new Discarded(ORDERS, new OffsetRange(6, 9)),
                "0000000000000001000000000000000200000003000000000000000600000003");
    }

    /// A later release may add fields at the end.
    private static void assertFormat(int type, DelayLogEntry entry, String hex) {
        var record = DelayLogCodec.encode(entry, NOW);
        assertEquals(ByteBuffer.wrap(new byte[] {0, (byte) type}), record.key());
        assertEquals(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), record.value());
        var extended = ByteBuffer.wrap(HexFormat.of().parseHex(hex + "0102"));
        assertEquals(entry, DelayLogCodec.decode(LogRecord.of(NOW, record.key(), extended)));
    }

    @Test
    void fewRecordsAreInMemory() {
        replay();
        for (int i = 0; i < 100; i++) {
            var due = new long[100];
            for (int j = 0; j < due.length; j++) due[j] = NOW + 1_000L * (1 + (i + j) % 60);
            store(due);
        }
        assertEquals(10_000, schedule.waiting());
        int count = 0;
        for (long second = 1; second <= 60; second++) {
            for (var delivery : deliver(NOW + 1_000 * second)) {
                for (long offset : delivery.entry().offsets())
                    assertEquals(NOW + 1_000 * second, log.get((int) offset).timestampMs());
                count += delivery.entry().offsets().size();
            }
        }
        assertEquals(10_000, count);
        assertEquals(0, schedule.waiting());
    }

    @Test
    void theNextLeaderRepeatsTheSameBatch() {
        replay();
        store(NOW + 10, NOW + 5, NOW + 60_000);
        for (var entry : schedule.decide(NOW + 10, log.size())) write(entry, List.of(), NOW);
        var sent = schedule.takeUnsent(NOW).getFirst();
        assertEquals(List.of(2L, 1L), sent.entry().offsets());
        replay();
        var repeated = schedule.takeUnsent(NOW).getFirst();
        assertEquals(sent.entry(), repeated.entry());
        assertNull(repeated.records());
        assertEquals(List.of(), schedule.decide(NOW + 60_000, log.size()), "the first one is not confirmed");
        schedule.confirm(repeated);
        write(assertNotNullEntry(schedule.takeConfirmations()), List.of(), NOW);
        replay();
        assertEquals(List.of(), schedule.takeUnsent(NOW));
        var next = deliver(NOW + 60_000);
        assertEquals(List.of(3L), offsets(next));
        assertNotEquals(sent.entry().producerId(), next.getFirst().entry().producerId());
    }

    @Test
    void oldRecordsMoveToTheEndOfALongLog() {
        replay();
        store(NOW + 3_600_000, NOW + 3_600_000);
        int seconds = 80_000;
        for (int i = 0; i < seconds; i += 100) {
            var due = new long[100];
            Arrays.fill(due, NOW + 1);
            store(due);
            deliver(NOW + 1);
        }
        assertEquals(2, schedule.waiting());
        assertNull(schedule.nextToMove(NOW + 2), "nothing can be deleted yet: producers may repeat their batches");
        long later = NOW + 2 + ChunkIndex.KEPT_MS;
        assertEquals(1, moveAll(later));
        assertEquals(2, schedule.waiting());
        assertTrue(schedule.deletableEnd(later) > seconds);
        replay();
        for (var sent = schedule.takeUnsent(NOW); !sent.isEmpty(); sent = schedule.takeUnsent(NOW))
            sent.forEach(schedule::confirm);
        assertEquals(2, schedule.waiting());
        assertEquals(2, offsets(deliver(NOW + 3_600_000)).size());
    }

    @Test
    void aCopyThatIsCommittedAfterAPurgeIsNotDelivered() {
        replay();
        store(NOW + 3_600_000);
        for (int i = 0; i < 800; i++) {
            var due = new long[100];
            Arrays.fill(due, NOW + 1);
            store(due);
            deliver(NOW + 1);
        }
        long later = NOW + 2 + ChunkIndex.KEPT_MS;
        var copy = schedule.move(read(Objects.requireNonNull(schedule.nextToMove(later))))
                .getFirst();
        write(new DelayLogEntry.Purged(ORDERS.topicId()), List.of(), later);
        var scan = schedule.count(ORDERS.topicId());
        for (var range = scan.next(); range != null; range = scan.next()) scan.onRead(read(range));
        assertEquals(DelayedAnswer.Counted.NONE, scan.result());
        schedule.deletableEnd(2 * later);

        write(copy.entry(), copy.records(), later);
        assertEquals(List.of(), deliver(NOW + 3_600_000));
    }

    /// Copies parts of the log to its end until that is not necessary any more, and returns their number.
    private int moveAll(long nowMs) {
        int count = 0;
        for (var range = schedule.nextToMove(nowMs); range != null; range = schedule.nextToMove(nowMs)) {
            for (var moved : schedule.move(read(range))) write(moved.entry(), moved.records(), nowMs);
            assertTrue(schedule.hasMoved());
            count++;
        }
        return count;
    }

    @Test
    void recordsMoveFromAllOldPartsOfTheLog() {
        replay();
        for (int i = 0; i < 800; i++) {
            var due = new long[100];
            Arrays.fill(due, NOW + 1);
            due[0] = NOW + 3_600_000;
            store(due);
            deliver(NOW + 1);
        }
        long end = log.size();
        long later = NOW + 2 + ChunkIndex.KEPT_MS;
        assertTrue(moveAll(later) > 100);
        assertEquals(800, schedule.waiting());
        assertTrue(schedule.deletableEnd(later) > end - 1_000);
    }

    /// The next leader does not have the first batch any more.
    @Test
    void aBatchThatWasSentTwiceIsDeliveredOnceThoughTheFirstIsDeleted() {
        replay();
        var source = new SourceBatch(6, (short) 0, 0, false, 0);
        store(source, NOW);
        var due = new long[300];
        Arrays.fill(due, NOW);
        store(due);
        long second = log.size();
        store(source, NOW);
        assertEquals(301, offsets(deliver(NOW)).size());
        write(assertNotNullEntry(schedule.takeConfirmations()), List.of(), NOW);
        long later = NOW + ChunkIndex.KEPT_MS;
        assertEquals(0, schedule.deletableEnd(later), "the log does not say yet that the second is discarded");
        for (var discarded : schedule.takeDiscarded()) write(discarded, List.of(), NOW);
        assertEquals(log.size(), schedule.deletableEnd(later));
        replayFrom(second);
        assertEquals(0, schedule.waiting());
        assertEquals(List.of(), deliver(later));
    }

    @Test
    void aDuplicateCancelsNothingWhateverTheLeaderHasDeleted() {
        replay();
        var entry = new Stored(ORDERS, 1, new SourceBatch(6, (short) 0, 0, false, 0), 1, List.of());
        var cancellation = List.of(CancellationSweepTest.cancellation(0));
        write(entry, cancellation, NOW);
        deliverOneChunk();
        long later = NOW + 2 * ChunkIndex.KEPT_MS;
        store(later);
        write(entry, cancellation, NOW);
        sweep();
        replayFrom(schedule.deletableEnd(later));
        assertEquals(1, offsets(deliver(later)).size());
        write(assertNotNullEntry(schedule.takeConfirmations()), List.of(), later);
        assertTrue(schedule.deletableEnd(later) > 300, "both batches are deleted together");
    }

    @Test
    void theTransactionsOfDeletedTopicsEnd() {
        replay();
        store(new SourceBatch(6, (short) 3, 0, true, 0), NOW, NOW);
        assertEquals(List.of(), schedule.endDeleted((_, _) -> false));
        var ended = schedule.endDeleted((target, index) -> target.equals(ORDERS) && index == 1);
        assertEquals(List.of(new TransactionEnded(ORDERS, 6, 4, false, false)), ended);
        write(ended.getFirst(), List.of(), NOW);
        assertEquals(0, schedule.waiting());
        assertEquals(List.of(), schedule.endDeleted((_, _) -> true));
    }

    @Test
    void aCommittedRecordIsReadWhenItIsDue() {
        replay();
        store(new SourceBatch(6, (short) 3, 0, true, 0), NOW + 50_000, NOW + 60_000);
        write(new TransactionEnded(ORDERS, 6, 4, true, false), List.of(), NOW);
        assertNull(schedule.nextToLoad(NOW + 40_000));
        assertEquals(1, deliver(NOW + 50_000).size());
    }

    @Test
    void recordsThatAreDueOneAfterTheOtherAreReadTogether() {
        replay();
        var due = new long[200];
        for (int i = 0; i < due.length; i++) due[i] = NOW + 10_000 + 10L * i;
        store(due);
        int reads = 0;
        int delivered = 0;
        for (long now = NOW; now < NOW + 12_000; now += 10) {
            var range = schedule.nextToLoad(now);
            if (range != null) schedule.onLoaded(read(range), now);
            if (range != null) reads++;
            delivered += offsets(deliver(now)).size();
        }
        assertEquals(200, delivered);
        assertTrue(reads <= 3, reads + " reads");
    }

    @Test
    void cancellationsTakeLimitedMemory() {
        replay();
        cancel(0, 10);
        assertEquals(0, schedule.waiting());
        store(NOW + 3_600_000);
        cancel(10, DelaySchedule.MAX_CANCELLATIONS);
        assertFalse(schedule.isFull(), "those before the record are forgotten");
        cancel(DelaySchedule.MAX_CANCELLATIONS, DelaySchedule.MAX_CANCELLATIONS + 20);
        assertTrue(schedule.isFull());
        sweep();
        assertFalse(schedule.isFull());
        assertEquals(1, offsets(deliver(NOW + 3_600_000)).size());
    }

    private void cancel(int first, int end) {
        for (int key = first; key < end; key++) {
            var record = new LogRecord(
                    -1,
                    NOW,
                    ByteBuffer.allocate(Long.BYTES).putLong(key).flip(),
                    null,
                    List.of(new LogRecord.Header("deliver-cancel", null)));
            var source = new SourceBatch(-1, (short) -1, -1, false, 0);
            write(new Stored(ORDERS, 1, source, 1, List.of()), List.of(record), NOW);
        }
    }

    @Test
    void anUnavailableTopicTakesNoMemory() {
        replay();
        store(NOW, NOW);
        for (var entry : schedule.decide(NOW, log.size())) write(entry, List.of(), NOW);
        long now = NOW;
        for (int i = 0; i < 3; i++) {
            var delivery = schedule.takeUnsent(now).getFirst();
            assertNotNull(delivery.records());
            schedule.onFailed(delivery, now);
            assertEquals(List.of(), schedule.takeUnsent(now));
            now = schedule.nextEventMs(now);
        }
        assertNull(schedule.takeUnsent(now).getFirst().records());
    }

    /// An administrator has aborted the transaction in this partition, but its coordinator does not know that.
    @Test
    void aTransactionCanGoOnAfterItsMarker() {
        replay();
        store(new SourceBatch(6, (short) 3, 0, true, 0), NOW);
        write(new TransactionEnded(ORDERS, 6, 4, false, true), List.of(), NOW);
        assertEquals(0, schedule.waiting());
        store(new SourceBatch(6, (short) 3, 1, true, 0), NOW);
        assertEquals(1, schedule.waiting());
        write(new TransactionEnded(ORDERS, 6, 4, true, false), List.of(), NOW);
        assertEquals(1, offsets(deliver(NOW)).size());
    }

    @Test
    void aPartitionWithoutDelayedRecordsTakesNoMemory() {
        var targets = new TargetPartitions();
        var orders = targets.get(ORDERS);
        var source = new SourceBatch(5, (short) 0, 0, false, 0);
        assertTrue(orders.producers.use(source.producerId(), NOW).add(source));
        long later = NOW + ChunkIndex.KEPT_MS;
        targets.forgetOld(0, later - 1);
        assertEquals(orders, targets.get(ORDERS), "the producer may repeat its batch");
        targets.forgetOld(0, later);
        assertNotEquals(orders, targets.get(ORDERS));
    }

    @Test
    void aNewLeaderDeletesWhatGrewOldUnderEarlierLeaders() {
        long second = deliverOneChunk();
        for (long age = 0; age < ChunkIndex.KEPT_MS; age += 1_000)
            write(new Confirmed(List.of()), List.of(), NOW + age);
        replay();
        assertEquals(0, schedule.deletableEnd(NOW));
        write(new Confirmed(List.of()), List.of(), NOW + ChunkIndex.KEPT_MS);
        replay();
        assertEquals(second, schedule.deletableEnd(NOW));
    }

    @Test
    void aBurstIsDeliveredInLittleMemoryWhileTheHeapIsFull() {
        schedule = new DelaySchedule(7, new DueRecordMemory(128 << 20, () -> 0, DueRecordMemory.LocalCounter::new));
        schedule.onReplayed();
        var due = new long[100];
        Arrays.fill(due, NOW + 1);
        for (int i = 0; i < 60; i++) store(due);
        HeapSize.assertAtMost(2_200_000, HeapSize.of(schedule), schedule);
        assertEquals(6_000, offsets(deliver(NOW + 1)).size());
    }

    @Test
    void aTrickleIsDeletedLongBeforeItFillsAChunk() {
        replay();
        for (long nowMs = NOW; nowMs < NOW + 50 * ChunkIndex.KEPT_MS; nowMs += ChunkIndex.KEPT_MS) {
            long first = log.size();
            var source = new SourceBatch(nowMs, (short) 0, 0, false, 0);
            write(new Stored(ORDERS, 1, source, 1, List.of()), List.of(LogRecord.of(nowMs, null, null)), nowMs);
            assertEquals(1, offsets(deliver(nowMs)).size());
            write(assertNotNullEntry(schedule.takeConfirmations()), List.of(), nowMs);
            assertEquals(first, schedule.deletableEnd(nowMs));
        }
    }

    @Test
    void anOutageOrAWrongClockDoesNotAgeTheLog() {
        deliverOneChunk();
        // the nodes that receive records put their own time into the entries
        for (int i = 0; i < 1_000; i++) write(new Confirmed(List.of()), List.of(), NOW + i % 2 * 3_600_000L);
        replay();
        assertEquals(0, schedule.deletableEnd(NOW));
    }

    /// Returns the end of the chunk.
    private long deliverOneChunk() {
        replay();
        var due = new long[300];
        Arrays.fill(due, NOW);
        store(due);
        long end = log.size();
        deliver(NOW);
        write(assertNotNullEntry(schedule.takeConfirmations()), List.of(), NOW);
        return end;
    }
}
