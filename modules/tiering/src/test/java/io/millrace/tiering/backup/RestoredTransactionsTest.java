package io.millrace.tiering.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.record.BatchBuilder;
import io.millrace.tiering.restore.RestorePlan;
import io.millrace.tiering.restore.RestoredLog;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoredTransactionsTest {

    private final ModelCluster cluster = new ModelCluster();
    private final ModelLog left = cluster.topic("left");
    private final ModelLog right = cluster.topic("right");

    private static void commit(long producer, long value, ModelLog... logs) {
        for (var log : logs) {
            log.write(producer, value);
            log.end(producer, true);
        }
    }

    private static long offsetOf(RestorePlan plan, long producer) {
        return plan.backup().restoredGroups().stream()
                .filter(group -> group.group().equals("group" + producer))
                .mapToLong(group -> group.offsets().getFirst().offset())
                .sum();
    }

    /// Three producers copy the orders to both logs, each as a group of its own.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void eachGroupIsExactlyAtTheEndOfItsOutput(long seed) {
        var random = new Random(seed);
        int[] steps = new int[3];
        long[] offsets = new long[3];
        for (int i = 1; i <= 300; i++) {
            int producer = random.nextInt(3);
            switch (steps[producer]++ % 3) {
                case 0 -> left.write(producer, 1_000L * producer + offsets[producer]);
                case 1 -> right.write(producer, 1_000L * producer + offsets[producer]);
                default -> {
                    boolean isCommit = random.nextInt(4) > 0;
                    left.end(producer, isCommit);
                    right.end(producer, isCommit);
                    cluster.orders.append(new BatchBuilder(), i);
                    if (isCommit) cluster.commitOffset(producer, ++offsets[producer]);
                }
            }
            if (random.nextInt(7) == 0) cluster.upload(cluster.logs.get(random.nextInt(3)));
            if (random.nextInt(15) > 0) continue;
            cluster.backUp();
            assertExactlyOnce(cluster.restore());
        }
        cluster.backUp();
        assertTrue(offsetOf(cluster.restore(), 0) > 0);
        left.loseLastObject(cluster.store);
        assertExactlyOnce(cluster.restore());
    }

    private void assertExactlyOnce(RestorePlan plan) {
        var expected = LongStream.range(0, 3)
                .flatMap(producer ->
                        LongStream.range(0, offsetOf(plan, producer)).map(order -> 1_000 * producer + order))
                .boxed()
                .toList();
        assertEquals(expected, left.restoredValues(plan));
        assertEquals(expected, right.restoredValues(plan));
        assertEquals(List.of(), plan.findings().warnings());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionsWhoseMarkersAreBehindAnOpenTransactionKeepTheirOutcomes(boolean hasOlderFormat) {
        left.write(1, 10);
        left.write(2, 20);
        left.write(3, 30);
        left.end(1, true);
        left.end(2, false);
        cluster.upload(left);
        cluster.backUp();
        if (hasOlderFormat) cluster.backup = cluster.backup.withRecent(null);

        var plan = cluster.restore();
        assertEquals(List.of(10L), left.restoredValues(plan));
        assertEquals(hasOlderFormat, plan.findings().warnings().toString().contains("back in part"));
    }

    @Test
    void onlyTheDeletedInputThatAGroupReadsAgainComesBack() {
        for (int order = 0; order < 3; order++) cluster.orders.append(new BatchBuilder(), order);
        cluster.upload(cluster.orders);
        deleteOrdersBefore(1);
        cluster.backUp();
        commit(1, 10, left);
        cluster.commitOffset(1, 3);
        deleteOrdersBefore(3);
        cluster.backUp();
        assertEquals(1, restoredOrders().startOffset());

        cluster.upload(left);
        cluster.backUp();
        assertEquals(new RemoteLog(1, 3, null), restoredOrders());
    }

    private void deleteOrdersBefore(long offset) {
        var log = cluster.image().remoteLogs().of(cluster.orders.id);
        cluster.node.apply(new MetadataRecord.RemoteLogSet(
                cluster.orders.id, new RemoteLog(log.version(), offset, log.objects())));
    }

    private RemoteLog restoredOrders() {
        return cluster.restore().backup().image().remoteLogs().of(cluster.orders.id);
    }

    @Test
    void outputIsNotRestoredWithoutItsInput() {
        cluster.orders.append(new BatchBuilder(), 0);
        commit(1, 10, left);
        cluster.commitOffset(1, 1);
        cluster.upload(left);
        cluster.backUp();

        var plan = cluster.restore();
        assertEquals(List.of(), left.restoredValues(plan));
        assertEquals(List.of("left"), plan.findings().rolledBackTopics());
        assertEquals(List.of("group1"), plan.findings().rolledBackGroups());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStuckPartitionHoldsBackOnlyItsOwnTransactions(boolean hasNoLeader) {
        commit(1, 0, left, right);
        cluster.upload(left, right);
        cluster.backUp();
        if (hasNoLeader) cluster.logs.remove(right);
        for (int value = 1; value <= 150; value++) {
            commit(1, value, left, right);
            commit(2, value, cluster.orders);
            cluster.upload(left, cluster.orders);
            cluster.backUp();
        }

        var plan = cluster.restore();
        assertEquals(List.of(0L), left.restoredValues(plan));
        assertEquals(150, cluster.orders.restoredValues(plan).size());
        assertEquals(2, cluster.settledEnds.get(left.id), "the limit of compaction");
        assertEquals(hasNoLeader ? 1 : 0, plan.findings().warnings().size());
        assertTrue(Objects.requireNonNull(cluster.backup.recent())
                        .cuts()
                        .intervals()
                        .size()
                < 50);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommitThatIsUnderWayCountsFromTheNextCutOn(boolean hasHoldExpired) {
        left.append(new BatchBuilder(), 5);
        right.write(1, 10);
        commit(1, 10, left);
        cluster.upload(left, right);
        cluster.holdsExpire = hasHoldExpired;
        if (!hasHoldExpired) cluster.unfinished.add(1L);
        cluster.backUp();
        assertEquals(List.of(5L), left.restoredValues(cluster.restore()));

        right.end(1, true);
        cluster.holdsExpire = false;
        cluster.unfinished.clear();
        cluster.backUp();
        assertEquals(List.of(5L), left.restoredValues(cluster.restore()));

        cluster.upload(right);
        cluster.backUp();
        assertEquals(List.of(5L, 10L), left.restoredValues(cluster.restore()));
    }

    @Test
    void anUrgentBackupDoesNotWaitForALeader() {
        cluster.logs.remove(right);
        commit(1, 10, left);
        cluster.upload(left);
        cluster.backUp();
        assertEquals(List.of(), left.restoredValues(cluster.restore()));

        cluster.isUrgent = true;
        cluster.backUp();
        assertEquals(List.of(10L), left.restoredValues(cluster.restore()));
    }

    @Test
    void uploadsAfterTheBackupCountUpToTheirFirstTransaction() {
        cluster.backUp();
        left.append(new BatchBuilder(), 5);
        commit(1, 10, left, right);
        cluster.upload(left);
        cluster.backup = cluster.backup.withImage(cluster.image());
        assertEquals(List.of(5L), left.restoredValues(cluster.restore()));
    }

    @Test
    void aLogIsCompleteUpToTheLastBackupBeforeItsFirstLostRecord() {
        left.append(new BatchBuilder(), 1_000_000);
        cluster.backUp();
        cluster.upload(left);
        cluster.backUp();
        left.append(new BatchBuilder(), 0);
        cluster.backUp();

        assertEquals(
                Optional.of(new RestoredLog.Completeness(2 * ModelCluster.TICK_MS, false)),
                Objects.requireNonNull(cluster.restore().logs().get(left.id)).completeness());
    }
}
