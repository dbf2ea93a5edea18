package io.millrace.coordinator.txn;

import static io.millrace.coordinator.txn.TxnStateMachineHost.add;
import static io.millrace.coordinator.txn.TxnStateMachineHost.end;
import static io.millrace.coordinator.txn.TxnStateMachineHost.initProducerId;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.HeapSize;
import io.millrace.model.metrics.MemoryAccount;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class InitProducerIdRulesTest {

    private static final TxnPartition ORDERS = new TxnPartition("orders", 0);

    private final TxnStateMachineHost shard = new TxnStateMachineHost();

    private static ProducerIdAndEpoch epoch(ProducerIdAndEpoch producer, int epoch) {
        return new ProducerIdAndEpoch(producer.id(), (short) epoch);
    }

    @Test
    void aNewInstanceFencesThePreviousOne() {
        var first = shard.ready(initProducerId());
        assertEquals(0, first.epoch());
        var second = shard.ready(initProducerId());
        assertEquals(epoch(first, 1), second);
        shard.refused(Errors.PRODUCER_FENCED, add(first, ORDERS));
        shard.done(add(second, ORDERS));
    }

    @Test
    void anOpenTransactionIsAbortedBeforeANewInstanceStarts() {
        var first = shard.ready(initProducerId());
        shard.done(add(first, ORDERS));
        shard.refused(Errors.CONCURRENT_TRANSACTIONS, initProducerId());
        shard.refused(Errors.CONCURRENT_TRANSACTIONS, initProducerId());
        assertEquals(1, shard.tasks.size());
        var markers = shard.tasks.getFirst();
        assertEquals(TxnStateMachineHost.set(ORDERS), markers.partitions());
        assertTrue(!markers.commit() && markers.producer().epoch() > first.epoch(), markers.toString());

        shard.refused(Errors.TRANSACTION_ABORTABLE, end(first, true));
        shard.writeMarkers();
        assertEquals(TxnState.COMPLETE_ABORT, shard.state());
        var second = shard.ready(initProducerId());
        assertTrue(second.epoch() > markers.producer().epoch());
        for (var old : List.of(first, markers.producer())) {
            shard.refused(Errors.PRODUCER_FENCED, end(old, false));
            shard.refused(Errors.PRODUCER_FENCED, end(old, true));
            shard.refused(Errors.PRODUCER_FENCED, initProducerId(old));
            shard.refused(Errors.PRODUCER_FENCED, add(old, ORDERS));
        }
    }

    /// The previous instance gets an epoch between the two requests of the new one, and loses it with the second.
    @Test
    void thePreviousInstanceContinuesAtMostUntilItsSuccessorIsReady() {
        var first = shard.ready(initProducerId());
        shard.done(add(first, ORDERS));
        shard.refused(Errors.CONCURRENT_TRANSACTIONS, initProducerId());
        shard.writeMarkers();
        var continued = shard.ready(end(first, false));
        shard.done(add(continued, ORDERS));
        shard.refused(Errors.CONCURRENT_TRANSACTIONS, initProducerId());
        shard.writeMarkers();
        var second = shard.ready(initProducerId());
        shard.refused(Errors.PRODUCER_FENCED, end(continued, false));
        shard.done(add(second, ORDERS));
    }

    @Test
    void aRetriedEpochBumpIsAppliedOnce() {
        var first = shard.ready(initProducerId());
        var renewed = shard.ready(initProducerId(first));
        assertEquals(epoch(first, 1), renewed);
        assertEquals(renewed, shard.ready(initProducerId(first)));
        assertEquals(renewed, shard.successor().ready(initProducerId(first)));
        assertEquals(epoch(first, 2), shard.ready(initProducerId(renewed)));
        shard.refused(Errors.PRODUCER_FENCED, initProducerId(first));
    }

    @Test
    void aFencedProducerCannotBumpItsEpochOrDisturbItsSuccessor() {
        var zombie = shard.ready(initProducerId());
        var successor = shard.ready(initProducerId());
        shard.refused(Errors.PRODUCER_FENCED, initProducerId(zombie));
        shard.done(add(successor, ORDERS));
        shard.refused(Errors.PRODUCER_FENCED, initProducerId(zombie));
        shard.refused(Errors.PRODUCER_FENCED, initProducerId(new ProducerIdAndEpoch(4711, (short) 0)));
        assertEquals(TxnState.ONGOING, shard.state());
    }

    @Test
    void aProducerMayAbandonItsOwnTransactionAndContinue() {
        var first = shard.ready(initProducerId());
        shard.done(add(first, ORDERS));
        shard.refused(Errors.CONCURRENT_TRANSACTIONS, initProducerId(first));
        shard.refused(Errors.CONCURRENT_TRANSACTIONS, initProducerId(first));
        shard.writeMarkers();
        var renewed = shard.ready(initProducerId(first));
        shard.done(add(renewed, ORDERS));
    }

    @Test
    void aDelayedRequestDoesNotEndALaterTransaction() {
        var first = shard.ready(initProducerId());
        var renewed = shard.ready(initProducerId(first));
        shard.done(add(renewed, ORDERS));
        shard.refused(Errors.PRODUCER_FENCED, initProducerId(first));
        assertEquals(TxnState.ONGOING, shard.state());
        assertTrue(shard.tasks.isEmpty());
    }

    @Test
    void exhaustedEpochsLeadToANewProducerId() {
        var last = shard.producerAt(32_766);
        var next = shard.ready(initProducerId());
        assertNotEquals(last.id(), next.id());
        assertEquals(0, next.epoch());
        shard.refused(Errors.INVALID_PRODUCER_ID_MAPPING, add(last, ORDERS));
    }

    @Test
    void aRetriedRequestGetsTheSameNewProducerId() {
        var last = shard.producerAt(32_766);
        var next = shard.ready(initProducerId(last));
        assertNotEquals(last.id(), next.id());
        assertEquals(next, shard.ready(initProducerId(last)));
    }

    @Test
    void theLastEpochCanBeFenced() {
        var last = shard.producerAt(32_766);
        shard.done(add(last, ORDERS));
        shard.refused(Errors.CONCURRENT_TRANSACTIONS, initProducerId());
        assertEquals(epoch(last, 32_767), shard.tasks.getFirst().producer());
        shard.refused(Errors.PRODUCER_FENCED, add(epoch(last, 32_767), ORDERS));
        shard.writeMarkers();
        var next = shard.ready(initProducerId());
        assertNotEquals(last.id(), next.id());
        shard.refused(Errors.INVALID_PRODUCER_ID_MAPPING, end(last, false));
        shard.refused(Errors.INVALID_PRODUCER_ID_MAPPING, add(epoch(last, 32_767), ORDERS));
    }

    @Test
    void aProducerWhoseTransactionalIdExpiredGetsANewId() {
        var old = new ProducerIdAndEpoch(4711, (short) 9);
        var next = shard.ready(initProducerId(old));
        assertEquals(0, next.epoch());
        assertEquals(next, shard.ready(initProducerId(old)));
    }

    @Test
    void invalidRequestsAreRefused() {
        for (int timeoutMs : new int[] {0, -1, 900_001}) {
            shard.refused(
                    Errors.INVALID_TRANSACTION_TIMEOUT,
                    (token, id) -> new TxnCommand.InitProducerId(token, "x", timeoutMs, ProducerIdAndEpoch.NONE, id));
        }
        for (var id : new String[] {"", "x".repeat(20_000)}) {
            shard.refused(
                    Errors.INVALID_REQUEST,
                    (token, fresh) -> new TxnCommand.InitProducerId(token, id, 1, ProducerIdAndEpoch.NONE, fresh));
        }
        shard.refused(Errors.INVALID_PRODUCER_ID_MAPPING, add(new ProducerIdAndEpoch(1, (short) 0), ORDERS));
    }

    @Test
    void withoutMemoryOnlyNewIdsAreRefused() {
        var small = new TxnStateMachine(TxnCoordinatorConfig.defaults(), 1_000, MemoryAccount.UNLIMITED, () -> 0);
        var known = new TxnCommand.InitProducerId(1, "known", 1_000, ProducerIdAndEpoch.NONE, 1);
        var other = new TxnCommand.InitProducerId(2, "other", 1_000, ProducerIdAndEpoch.NONE, 2);
        small.decide(known, 0).records().forEach(small::apply);

        assertEquals(TxnDecisions.refuse(2, Errors.POLICY_VIOLATION), small.decide(other, 0));
        assertEquals(1, small.decide(known, 0).records().size());
        small.apply(new TxnRecord.TransactionalIdExpired("known"));
        assertEquals(0, small.usedPercent());
    }

    @Test
    void afterAFullOutageANewInstanceFencesEpochsThatTheDisksHaveLost() {
        shard.onFullOutage();
        var stored = shard.ready(initProducerId());
        shard.onFullOutage();
        var continued = shard.ready(end(stored, false));
        assertEquals(stored.id(), continued.id());

        var next = shard.ready(initProducerId());

        shard.done(add(next, ORDERS));
        for (var running : List.of(continued, continued.nextEpoch())) {
            shard.refused(Errors.PRODUCER_FENCED, add(running, ORDERS));
            shard.refused(Errors.PRODUCER_FENCED, end(running, true));
            shard.refused(Errors.PRODUCER_FENCED, initProducerId(running));
        }
    }

    @Test
    void idsTakeNoMoreThanTheirBudgetCounts() {
        var host = new TxnStateMachineHost();
        long before = HeapSize.of(host.stateMachine);
        for (int i = 0; i < 800; i++) {
            var id = "payments-" + i;
            var producer = host.ready((token, freshId) ->
                    new TxnCommand.InitProducerId(token, id, 60_000, ProducerIdAndEpoch.NONE, freshId));
            var partitions = TxnStateMachineHost.set(new TxnPartition("orders", 0), new TxnPartition("orders", 1));
            host.done((token, _) ->
                    new TxnCommand.AddPartitions(token, id, producer, partitions, TransactionMetadata.TV_2));
        }
        HeapSize.assertAtMost(
                host.stateMachine.usedBytes(), HeapSize.of(host.stateMachine) - before, host.stateMachine);

        host.advance(61_000);
        host.writeMarkers();
        HeapSize.assertAtMost(
                host.stateMachine.usedBytes(), HeapSize.of(host.stateMachine) - before, host.stateMachine);
    }
}
