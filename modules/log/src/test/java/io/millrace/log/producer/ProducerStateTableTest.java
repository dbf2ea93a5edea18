package io.millrace.log.producer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.TestClock;
import io.millrace.log.LogFixture;
import io.millrace.log.producer.ProducerStateTable.Check;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.OneTimeProducers;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class ProducerStateTableTest {

    private final TestClock clock = new TestClock();
    private final ProducerStateTable producers = new ProducerStateTable(clock);
    private long next;

    private Check check(int epoch, int sequence, int count) {
        return producers.check(LogFixture.batch(count, 1, 50, 9, epoch, sequence));
    }

    private void note(int epoch, int sequence, int count) {
        var batch = LogFixture.batch(count, 1, 50, 9, epoch, sequence);
        batch.setBaseOffsetAndEpoch(next, 1);
        next += count;
        producers.onAppended(batch, clock.monotonicNs());
    }

    private void assertRefused(Errors code, Check check) {
        assertEquals(code, assertInstanceOf(Check.Refused.class, check).code());
    }

    private void assertFresh(Check check) {
        assertInstanceOf(Check.Fresh.class, check);
    }

    @Test
    void aBatchWithoutAProducerIsAlwaysNew() {
        assertFresh(producers.check(LogFixture.batch(1, 1, 1)));
    }

    @Test
    void anUnknownProducerMayStartAnywhere() {
        assertFresh(check(3, 77, 2));
    }

    /// A replica may start after the records of a transaction, which are deleted, and before its marker.
    @Test
    void aProducerWithOnlyAMarkerMayStartAnywhere() {
        var end = new EndTransactionMarker(ControlRecordType.COMMIT, 0);
        var marker = MemoryRecords.withEndTransactionMarker(1, 50, 1, 9, (short) 3, end);
        producers.onAppended(new RecordBatch(marker.buffer(), 0), clock.monotonicNs());
        assertFresh(check(3, 77, 2));
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, check(4, 77, 2));
    }

    @Test
    void sequencesFollowEachOther() {
        note(0, 0, 3);
        assertFresh(check(0, 3, 1));
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, check(0, 4, 1));
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, check(0, 2, 1));
    }

    @Test
    void sequencesWrap() {
        note(0, Integer.MAX_VALUE - 1, 2);
        assertFresh(check(0, 0, 1));
        note(0, 0, 1);
        assertFresh(check(0, 1, 1));
    }

    @Test
    void aBatchMayWrapInItsMiddle() {
        note(0, Integer.MAX_VALUE, 3);
        assertFresh(check(0, 2, 1));
        assertInstanceOf(Check.Duplicate.class, check(0, Integer.MAX_VALUE, 3));
    }

    @Test
    void retriesOfTheLastFiveBatchesAreDetected() {
        for (int i = 0; i < 7; i++) note(0, 2 * i, 2);
        for (int i = 2; i < 7; i++) {
            var duplicate = assertInstanceOf(Check.Duplicate.class, check(0, 2 * i, 2));
            assertEquals(new OffsetRange(2L * i, 2L * i + 2), duplicate.offsets());
            assertEquals(51, duplicate.appendTimeMs());
        }
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, check(0, 12, 1));
    }

    @Test
    void olderRetriesAreDuplicatesWithoutOffsets() {
        note(0, Integer.MAX_VALUE - 3, 2);
        for (int i = 0; i < 7; i++) note(0, (Integer.MAX_VALUE - 1 + 2 * i) & Integer.MAX_VALUE, 2);
        assertEquals(new Check.ForgottenDuplicate(6), check(0, Integer.MAX_VALUE - 3, 2));
        assertEquals(new Check.ForgottenDuplicate(6), check(0, Integer.MAX_VALUE - 1, 2));
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, check(0, Integer.MAX_VALUE - 5, 2));
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, check(0, Integer.MAX_VALUE - 4, 2));
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, check(0, 14, 1));
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, check(1, Integer.MAX_VALUE - 3, 2));
    }

    @Test
    void aNewEpochStartsWithSequenceZero() {
        note(0, 0, 3);
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, check(1, 3, 1));
        assertFresh(check(1, 0, 1));
        note(1, 0, 1);
        assertRefused(Errors.INVALID_PRODUCER_EPOCH, check(0, 3, 1));
        assertRefused(Errors.INVALID_PRODUCER_EPOCH, check(0, 0, 3));
        assertInstanceOf(Check.Duplicate.class, check(1, 0, 1));
    }

    /// A transaction marker counts as activity of its producer, even if it starts a new epoch.
    @Test
    void aMarkerCountsAsActivity() {
        note(0, 0, 1);
        var end = new EndTransactionMarker(ControlRecordType.COMMIT, 3);
        var marker = MemoryRecords.withEndTransactionMarker(1, 77, 1, 9, (short) 1, end);
        producers.onAppended(new RecordBatch(marker.buffer(), 0), clock.monotonicNs());
        assertEquals(List.of(new ProducerView(9, (short) 1, -1, 77, 3, -1)), producers.activeProducers());
    }

    @Test
    void inactiveProducersExpireByMonotonicTime() {
        note(0, 0, 1);
        clock.jumpWallClock(TimeUnit.DAYS.toMillis(3650));
        producers.expire(1000);
        assertEquals(1, producers.activeProducers().size());

        clock.advance(1000);
        producers.expire(1000);
        assertEquals(List.of(), producers.activeProducers());
        assertFresh(check(0, 5, 1));
    }

    /// Requests over HTTP that may be repeated: there can be thousands in a second.
    @Test
    void aProducerOfOneBatchExpiresEarlier() {
        long id = OneTimeProducers.id(-1);
        var batch = LogFixture.batch(2, 1, 50, id, 0, 1_000_000);
        producers.onAppended(batch, clock.monotonicNs());
        note(0, 0, 1);
        long dayMs = TimeUnit.DAYS.toMillis(1);
        clock.advance(OneTimeProducers.EXPIRATION.toMillis() - 1);
        producers.expire(dayMs);
        assertInstanceOf(Check.Duplicate.class, producers.check(batch));
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, producers.check(LogFixture.batch(2, 1, 50, id, 0, 999_999)));

        clock.advance(1);
        producers.expire(dayMs);
        assertFresh(producers.check(batch));
        assertEquals(1, producers.activeProducers().size());
    }

    @Test
    void aSnapshotHasAllFiveBatches() throws IOException {
        for (int i = 0; i < 7; i++) note(2, 2 * i, 2);
        var bytes = ProducerSnapshot.encode(producers.toSnapshot());

        var after = new ProducerStateTable(clock);
        after.restore(ProducerSnapshot.decode(bytes), next, clock.monotonicNs());

        for (int i = 2; i < 7; i++) {
            var again = LogFixture.batch(2, 1, 50, 9, 2, 2 * i);
            var duplicate = assertInstanceOf(Check.Duplicate.class, after.check(again));
            assertEquals(new OffsetRange(2L * i, 2L * i + 2), duplicate.offsets());
        }
        assertEquals(13, after.activeProducers().getFirst().lastSequence());
        assertFresh(after.check(LogFixture.batch(2, 1, 50, 9, 2, 14)));
    }

    /// A producer may retry a batch after many later ones, see `ProducerState.isForgottenDuplicate`.
    @Test
    void aSnapshotKnowsHowManyEarlierBatchesThereWere() throws IOException {
        next = 100; // other producers were first
        note(0, 3, 2);
        for (int sequence = 5; sequence < 25; sequence += 2) note(0, sequence, 2);
        for (int restarts = 0; restarts < 2; restarts++) {
            var bytes = ProducerSnapshot.encode(producers.toSnapshot());
            producers.restore(ProducerSnapshot.decode(bytes), next, clock.monotonicNs());
            assertEquals(new Check.ForgottenDuplicate(112), check(0, 3, 2));
            assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, check(0, 2, 1));
            assertInstanceOf(Check.Duplicate.class, check(0, 15, 2));
        }
    }

    @Test
    void aSnapshotKeepsInactivityTimesDespiteWallClockChanges() throws IOException {
        producers.onAppended(LogFixture.batch(1, 1, 50, 1, 0, 0), clock.monotonicNs());
        clock.advance(600);
        producers.onAppended(LogFixture.batch(1, 1, 50, 2, 0, 0), clock.monotonicNs());
        var entries = ProducerSnapshot.decode(ProducerSnapshot.encode(producers.toSnapshot()));
        clock.jumpWallClock(TimeUnit.DAYS.toMillis(3650));

        var after = new ProducerStateTable(clock);
        after.restore(entries, next, clock.monotonicNs());
        after.expire(1000);
        assertEquals(2, after.activeProducers().size());
        clock.advance(500);
        after.expire(1000);
        assertEquals(
                List.of(2L),
                after.activeProducers().stream().map(ProducerView::producerId).toList());
    }

    @Test
    void aSnapshotHasTheFirstOffsetOfAnOpenTransaction() throws IOException {
        var batch = LogFixture.batch(2, 1, 50, 9, 0, 0);
        var bytes = batch.bytes();
        bytes.putShort(21, (short) 0x10);
        var transactional = new RecordBatch(bytes, 0);
        transactional.setBaseOffsetAndEpoch(40, 1);
        producers.onAppended(transactional, clock.monotonicNs());

        var after = new ProducerStateTable(clock);
        after.restore(
                ProducerSnapshot.decode(ProducerSnapshot.encode(producers.toSnapshot())), next, clock.monotonicNs());

        assertEquals(40, after.activeProducers().getFirst().txnFirstOffset());
    }

    @Test
    void aCorruptSnapshotIsRejected() throws IOException {
        note(0, 0, 3);
        var bytes = ProducerSnapshot.encode(producers.toSnapshot());
        for (int at = 0; at < bytes.limit(); at++) {
            var broken = java.nio.ByteBuffer.allocate(bytes.limit())
                    .put(bytes.duplicate())
                    .flip();
            broken.put(at, (byte) (broken.get(at) ^ 1));
            assertTrue(isRefused(broken), "byte " + at);
            assertTrue(isRefused(bytes.slice(0, at)), "length " + at);
        }
    }

    private static boolean isRefused(java.nio.ByteBuffer bytes) {
        try {
            ProducerSnapshot.decode(bytes);
            return false;
        } catch (IOException e) {
            return true;
        }
    }
}
