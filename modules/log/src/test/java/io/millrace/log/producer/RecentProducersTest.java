package io.millrace.log.producer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.TestClock;
import io.millrace.log.LogFixture;
import io.millrace.logdir.ProducerBudget;
import io.millrace.model.HeapSize;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.record.OneTimeProducers;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentProducersTest {

    private static final int CAPACITY = 800;
    private static final Duration MIN_IDLE = Duration.ofSeconds(100);

    private final TestClock clock = new TestClock();
    private final ProducerBudget budget =
            new ProducerBudget((long) CAPACITY * ProducerState.MAX_BYTES, MIN_IDLE, Metrics.NONE, clock.monotonicNs());
    private final ProducerStateTable producers = new ProducerStateTable(clock, budget);

    private void append(ProducerStateTable table, long id, int sequence) {
        table.onAppended(LogFixture.batch(1, 1, 50, id, 0, sequence), clock.monotonicNs());
    }

    private void beginTransaction(ProducerStateTable table, long id) {
        var bytes = LogFixture.batch(1, 1, 50, id, 0, 0).bytes().putShort(21, (short) 0x10);
        table.onAppended(new RecordBatch(bytes, 0), clock.monotonicNs());
    }

    /// Returns how many of many new producers were admitted.
    private int flood(long firstId) {
        int admitted = 0;
        while (admitted < 10 * CAPACITY && producers.tryAdmit()) append(producers, firstId + admitted++, 0);
        return admitted;
    }

    @Test
    void atTheLimitNewProducersAreAdmittedSlowlyAndNoneIsForgotten() {
        assertEquals(CAPACITY + 1, flood(0));
        clock.advance(1_250);
        assertEquals(1, flood(10_000));
        assertEquals(CAPACITY + 2, producers.activeProducers().size());
    }

    @Test
    void idleProducersAreEvictedButNotThoseThatAreActiveOrInATransaction() {
        append(producers, 0, 0);
        beginTransaction(producers, 1);
        flood(2);
        clock.advance(MIN_IDLE.toMillis());
        append(producers, 0, 1);

        assertTrue(flood(10_000) > CAPACITY - 5);
        assertNotNull(producers.find(0));
        assertTrue(producers.isInTransaction(1, (short) 0));
        assertNull(producers.find(2));
    }

    @Test
    void anIdempotencyKeyIsNotIdleWhileItsRequestMayBeRepeated() {
        long key = OneTimeProducers.id(7);
        append(producers, key, 0);
        flood(0);
        clock.advance(MIN_IDLE.toMillis());
        assertTrue(flood(10_000) > CAPACITY - 5);
        assertNotNull(producers.find(key));

        clock.advance(OneTimeProducers.EXPIRATION.toMillis());
        flood(20_000);
        assertNull(producers.find(key));
    }

    @Test
    void aLogWithFewProducersIsNotAffectedByAnother() {
        var quiet = new ProducerStateTable(clock, budget);
        append(quiet, 0, 0);
        clock.advance(MIN_IDLE.toMillis());
        flood(1);

        assertTrue(quiet.tryAdmit());
        assertNotNull(quiet.find(0));
    }

    @Test
    void aFollowerStaysWithinBoundsAndReturnsItsMemory() {
        for (int id = 0; id < 5 * CAPACITY; id++) append(producers, id, 0);
        assertEquals(124, budget.usedPercent());
        producers.releaseBudget();
        assertEquals(0, budget.usedPercent());
    }

    @Test
    void aLeaderEvictsNoProducerThatGoesOnWriting() {
        int count = 0;
        for (int round = 0; round < 400; round++) {
            count += flood(count);
            for (int id = 0; round % 50 == 0 && id < count; id++) append(producers, id, 1 + round / 50);
            clock.advance(1_250);
        }
        assertEquals(count, producers.activeProducers().size());
        assertEquals(0, flood(count));
    }

    private static RecordBatch firstBatch(long id) {
        return LogFixture.batch(1, 1, 50, id, 0, 0);
    }

    @Test
    void theRetryOfAnEvictedProducerIsRecognizedUntilItHasTimedOutAlsoAfterARestart() throws IOException {
        for (int id = 0; id < 2 * CAPACITY; id++) append(producers, id, 0);
        var restarted = new ProducerStateTable(clock, budget);
        producers.releaseBudget();
        restarted.restore(ProducerSnapshot.decode(producers.encodeSnapshot()), 1, clock.monotonicNs());

        clock.advance(MIN_IDLE.toMillis() - 1);
        for (int id = 0; id < 2 * CAPACITY; id++)
            assertEquals(restarted.find(id) == null, restarted.mayBeRetryOfEvicted(firstBatch(id)));
        clock.advance(1);
        assertFalse(restarted.mayBeRetryOfEvicted(firstBatch(0)));
    }

    @Test
    void aReplayOfOldKeysHoldsUpNeitherNewKeysNorOtherProducers() {
        append(producers, 0, 0);
        for (int hash = 0; hash < 3 * CAPACITY; hash++) append(producers, OneTimeProducers.id(hash), 0);
        assertNotNull(producers.find(0));
        assertTrue(producers.tryAdmit());
        assertFalse(producers.mayBeRetryOfEvicted(firstBatch(1)));

        var batch = firstBatch(OneTimeProducers.id(0));
        assertTrue(producers.mayBeRetryOfEvicted(batch));
        long laterMs = batch.maxTimestampMs() + OneTimeProducers.EXPIRATION.toMillis() + 1;
        assertFalse(producers.mayBeRetryOfEvicted(new RecordBatch(batch.bytes().putLong(35, laterMs), 0)));
    }

    /// Earlier releases wrote the producers in any order.
    private List<ProducerSnapshot.Entry> largeSnapshot() {
        var large = new ProducerStateTable(clock);
        beginTransaction(large, 0);
        for (int id = 1; id < 5_000; id++) {
            clock.advance(1);
            append(large, id, 0);
        }
        return large.toSnapshot().reversed();
    }

    private void assertRestoresTheLatest(ByteBuffer snapshot, int count) throws IOException {
        producers.restore(ProducerSnapshot.decode(snapshot), 1, clock.monotonicNs());
        assertTrue(producers.isInTransaction(0, (short) 0));
        assertNotNull(producers.find(5_000 - count));
        assertEquals(count + 1, producers.activeProducers().size());
        assertTrue(producers.mayBeRetryOfEvicted(firstBatch(4_999 - count)));
        assertFalse(producers.mayBeRetryOfEvicted(firstBatch(5_000)));
    }

    @Test
    void ofASnapshotThatDoesNotFitTheLatestProducersAndOpenTransactionsAreKept() throws IOException {
        assertRestoresTheLatest(ProducerSnapshot.encode(largeSnapshot()), CAPACITY * 5 / 4 - 2);
    }

    @Test
    void anotherReplicaGetsTheLatestProducersAndOpenTransactions() throws IOException {
        assertRestoresTheLatest(ProducerSnapshot.encodeLatest(largeSnapshot(), 4_600), 100);
    }

    @Test
    void producersTakeNoMoreThanTheirBudgetCounts() {
        long before = HeapSize.of(producers);
        for (int sequence = 0; sequence < 8; sequence++) {
            for (int id = 0; id < CAPACITY; id++) append(producers, 1_000 + id, sequence);
            long countedBytes = (budget.usedPercent() + 1) * CAPACITY * ProducerState.MAX_BYTES / 100;
            HeapSize.assertAtMost(countedBytes, HeapSize.of(producers) - before, producers);
        }
    }
}
