package io.millrace.coordinator.txn;

import static io.millrace.coordinator.txn.TxnStateMachineHost.add;
import static io.millrace.coordinator.txn.TxnStateMachineHost.end;
import static io.millrace.coordinator.txn.TxnStateMachineHost.initProducerId;
import static io.millrace.coordinator.txn.TxnStateMachineHost.verify;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class EndTxnRulesTest {

    private static final TxnPartition ORDERS = new TxnPartition("orders", 0);
    private static final TxnPartition BILLS = new TxnPartition("bills", 3);

    private final TxnStateMachineHost shard = new TxnStateMachineHost();

    @Test
    void theNextTransactionBeginsWhenAllMarkersAreWritten() {
        var first = shard.ready(initProducerId());
        shard.done(add(first, ORDERS));
        shard.done(add(first, BILLS));
        var second = shard.ready(end(first, true));
        assertEquals(first.epoch() + 1, second.epoch());
        assertEquals(
                List.of(new WriteMarkersTask(
                        TxnStateMachineHost.ID, second, true, TxnStateMachineHost.set(ORDERS, BILLS), 2)),
                shard.tasks);

        shard.refused(Errors.CONCURRENT_TRANSACTIONS, add(second, ORDERS));
        shard.refused(Errors.CONCURRENT_TRANSACTIONS, end(second, false));
        shard.writeMarkers();
        assertEquals(TxnState.COMPLETE_COMMIT, shard.state());
        shard.done(add(second, ORDERS));
    }

    @Test
    void endTxnIsAnsweredWhenTheNextTransactionCanBegin() {
        var first = shard.ready(initProducerId());
        shard.done(add(first, ORDERS));
        var responses = new ArrayList<TxnResponse>();
        shard.send(end(first, true), responses::add);
        shard.advance(EndTxnRules.MARKERS_TIMEOUT_MS - 1);
        assertEquals(List.of(), responses);
        shard.submit(shard.tasks.removeFirst().completionCommand());
        assertEquals(1, responses.size(), "the response does not wait for a record");
        assertEquals(TxnState.COMPLETE_COMMIT, shard.state());
        shard.done(add(((TxnResponse.ProducerReady) responses.getFirst()).producer(), BILLS));
    }

    @Test
    void aCompletionIsOnlyWrittenIfNoTransactionFollows() {
        var first = shard.ready(initProducerId());
        shard.done(add(first, ORDERS));
        var responses = new ArrayList<TxnResponse>();
        shard.send(end(first, true), responses::add);
        shard.writeMarkers();
        assertEquals(TxnState.PREPARE_COMMIT, noted());

        var successor = shard.successor();
        assertEquals(1, successor.tasks.size(), "the next coordinator writes the markers again");
        successor.writeMarkers();
        assertEquals(TxnState.COMPLETE_COMMIT, successor.state());

        shard.advance(EndTxnRules.COMPLETION_RECORD_DELAY_MS);
        assertEquals(TxnState.COMPLETE_COMMIT, noted());

        var second = ((TxnResponse.ProducerReady) responses.getFirst()).producer();
        shard.done(add(second, ORDERS));
        shard.send(end(second, true), responses::add);
        shard.writeMarkers();
        shard.done(add(((TxnResponse.ProducerReady) responses.getLast()).producer(), BILLS));
        int records = shard.log.size();
        shard.advance(EndTxnRules.COMPLETION_RECORD_DELAY_MS);
        assertEquals(records, shard.log.size());
        assertEquals(TxnState.ONGOING, noted());
    }

    /// The state in the last record of the log.
    private TxnState noted() {
        return ((TxnRecord.TransactionChanged) shard.log.getLast())
                .transaction()
                .state();
    }

    @Test
    void aRepeatedEndHasTheSameOutcomeAndNeverTouchesTheNextTransaction() {
        var first = shard.ready(initProducerId());
        shard.done(add(first, ORDERS));
        var second = shard.ready(end(first, true));
        shard.refused(Errors.CONCURRENT_TRANSACTIONS, end(first, true));
        shard.refused(Errors.INVALID_TXN_STATE, end(first, false));
        shard.writeMarkers();
        assertEquals(second, shard.ready(end(first, true)));
        assertEquals(second, shard.successor().ready(end(first, true)));
        shard.refused(Errors.INVALID_TXN_STATE, end(first, false));

        shard.done(add(second, BILLS));
        shard.refused(Errors.PRODUCER_FENCED, end(first, true));
        shard.refused(Errors.PRODUCER_FENCED, add(first, ORDERS));
        assertEquals(TxnStateMachineHost.set(BILLS), shard.transaction().partitions());
    }

    /// A replaced coordinator cannot write the record, so it does not send the error either.
    @Test
    void aFatalErrorDependsOnARecord() {
        var first = shard.ready(initProducerId());
        shard.done(add(first, ORDERS));
        var second = shard.ready(end(first, true));
        int records = shard.log.size();
        shard.refused(Errors.CONCURRENT_TRANSACTIONS, add(second, ORDERS));
        assertEquals(records, shard.log.size(), "a retriable error needs no record");
        shard.writeMarkers();
        records = shard.log.size();
        shard.refused(Errors.INVALID_TXN_STATE, end(second, true));
        assertEquals(records + 1, shard.log.size());
        shard.refused(Errors.PRODUCER_FENCED, add(first, ORDERS));
        assertEquals(records + 2, shard.log.size());
    }

    @Test
    void aTransactionWithoutPartitionsMayBeAbortedButNotCommitted() {
        var first = shard.ready(initProducerId());
        shard.refused(Errors.INVALID_TXN_STATE, end(first, true));
        var second = shard.ready(end(first, false));
        assertEquals(second, shard.ready(end(first, false)));
        assertEquals(List.of(), shard.tasks);
        shard.done(add(second, ORDERS));
    }

    @Test
    void afterTheLastEpochTheProducerContinuesWithANewId() {
        for (boolean commit : new boolean[] {true, false}) {
            var its = new TxnStateMachineHost();
            var last = its.producerAt(32_766);
            its.done(add(last, ORDERS));
            var next = its.ready(end(last, commit));
            assertNotEquals(last.id(), next.id());
            assertEquals(0, next.epoch());
            assertEquals(
                    new ProducerIdAndEpoch(last.id(), (short) 32_767),
                    its.tasks.getFirst().producer());
            its.refused(Errors.CONCURRENT_TRANSACTIONS, add(next, BILLS));
            its.refused(Errors.CONCURRENT_TRANSACTIONS, end(last, commit));
            its.writeMarkers();
            assertEquals(next, its.ready(end(last, commit)));
            its.refused(commit ? Errors.INVALID_TXN_STATE : Errors.TRANSACTION_ABORTABLE, end(last, !commit));
            its.done(add(next, BILLS));
            its.refused(Errors.INVALID_PRODUCER_ID_MAPPING, end(last, commit));
        }
    }

    @Test
    void oldClientsKeepTheirEpoch() {
        var producer = shard.ready(initProducerId());
        shard.refused(Errors.INVALID_TXN_STATE, end(producer, false, 0));
        for (boolean commit : new boolean[] {true, false}) {
            var otherOutcome = commit ? Errors.INVALID_TXN_STATE : Errors.TRANSACTION_ABORTABLE;
            shard.done(add(producer, 0, ORDERS));
            assertEquals(producer, shard.ready(end(producer, commit, 0)));
            assertEquals(producer, shard.tasks.getFirst().producer());
            shard.refused(Errors.CONCURRENT_TRANSACTIONS, end(producer, commit, 0));
            shard.refused(otherOutcome, end(producer, !commit, 0));
            shard.writeMarkers();
            assertEquals(producer, shard.ready(end(producer, commit, 0)));
            shard.refused(otherOutcome, end(producer, !commit, 0));
        }
    }

    @Test
    void onlyAddedPartitionsAreInTheTransaction() {
        var producer = shard.ready(initProducerId());
        var nothing = new TxnResponse.Verified(new TreeMap<>(Map.of(ORDERS, Errors.TRANSACTION_ABORTABLE)));
        assertEquals(nothing, shard.call(verify(producer, ORDERS)));
        shard.done(add(producer, 0, ORDERS));
        var one = new TxnResponse.Verified(
                new TreeMap<>(Map.of(ORDERS, Errors.NONE, BILLS, Errors.TRANSACTION_ABORTABLE)));
        assertEquals(one, shard.call(verify(producer, ORDERS, BILLS)));
        shard.ready(end(producer, true, 0));
        shard.refused(Errors.CONCURRENT_TRANSACTIONS, verify(producer, ORDERS));
        shard.writeMarkers();
        assertEquals(nothing, shard.call(verify(producer, ORDERS)));
    }

    @Test
    void aTransactionThatTimesOutIsAbortedAndCannotBeCommitted() {
        var slow = shard.ready(initProducerId());
        shard.done(add(slow, ORDERS));
        shard.advance(TxnStateMachineHost.TIMEOUT_MS - 1);
        shard.done(add(slow, BILLS));
        assertEquals(TxnState.ONGOING, shard.state());
        shard.advance(1);
        assertEquals(TxnState.PREPARE_ABORT, shard.state());
        assertEquals(
                TxnStateMachineHost.set(ORDERS, BILLS), shard.tasks.getFirst().partitions());
        shard.refused(Errors.TRANSACTION_ABORTABLE, end(slow, true));
        shard.refused(Errors.PRODUCER_FENCED, add(slow, ORDERS));
        shard.writeMarkers();
        shard.refused(Errors.TRANSACTION_ABORTABLE, end(slow, true));
        shard.refused(Errors.PRODUCER_FENCED, add(slow, ORDERS));
    }

    @Test
    void aProducerWhoseTransactionTimedOutAbortsItAndContinues() {
        for (int epoch : new int[] {0, 32_765, 32_766}) {
            var its = new TxnStateMachineHost();
            var slow = its.producerAt(epoch);
            its.done(add(slow, ORDERS));
            its.advance(TxnStateMachineHost.TIMEOUT_MS);
            its.refused(Errors.CONCURRENT_TRANSACTIONS, end(slow, false));
            its.writeMarkers();
            var next = its.ready(end(slow, false));
            assertEquals(next, its.successor().ready(end(slow, false)));
            its.done(add(next, BILLS));
            its.refused(
                    next.id() == slow.id() ? Errors.PRODUCER_FENCED : Errors.INVALID_PRODUCER_ID_MAPPING,
                    end(slow, false));
            its.ready(end(next, true));
            assertEquals(epoch == 32_766, next.id() != slow.id());
        }
    }

    /// A producer that keeps its epoch cannot end the transaction, but renew its epoch (KIP-360).
    @Test
    void anOldProducerWhoseTransactionTimedOutRenewsItsEpoch() {
        for (int epoch : new int[] {0, 32_766}) {
            var its = new TxnStateMachineHost();
            var slow = its.producerAt(epoch);
            its.done(add(slow, 0, ORDERS));
            its.advance(TxnStateMachineHost.TIMEOUT_MS);
            its.writeMarkers();
            its.refused(Errors.PRODUCER_FENCED, end(slow, false, 0));
            var next = its.ready(initProducerId(slow));
            assertEquals(next, its.successor().ready(initProducerId(slow)));
            its.done(add(next, 0, BILLS));
            its.ready(end(next, true, 0));
        }
    }

    @Test
    void theNextCoordinatorCompletesPreparedTransactions() {
        var producer = shard.ready(initProducerId());
        shard.done(add(producer, ORDERS));
        shard.advance(TxnStateMachineHost.TIMEOUT_MS / 2);

        var next = shard.successor();
        next.advance(TxnStateMachineHost.TIMEOUT_MS / 2);
        assertEquals(TxnState.PREPARE_ABORT, next.state());
        var last = next.successor();
        assertEquals(next.tasks, last.tasks);
        last.writeMarkers();
        assertEquals(TxnState.COMPLETE_ABORT, last.state());
        assertEquals(List.of(), last.successor().tasks);
    }

    @Test
    void markersOfAnotherTransactionCompleteNothing() {
        var producer = shard.ready(initProducerId());
        shard.done(add(producer, ORDERS));
        shard.ready(end(producer, true));
        shard.submit(new TxnCommand.MarkersWritten(TxnStateMachineHost.ID, producer));
        shard.advance(0);
        assertEquals(TxnState.PREPARE_COMMIT, shard.state());
    }

    @Test
    void unusedIdsExpireUnlessTheirTransactionIsOpen() {
        var config = TxnCoordinatorConfig.defaults();
        shard.submit(new TxnCommand.Loaded());
        var producer = shard.ready(initProducerId());
        shard.done(add(producer, ORDERS));
        shard.ready(end(producer, true));
        shard.advance(2 * config.expireAfterMs());
        assertEquals(1, shard.stateMachine.size());
        shard.writeMarkers();
        shard.advance(config.expireAfterMs() - config.checkEveryMs());
        assertEquals(1, shard.stateMachine.size());
        shard.advance(2 * config.checkEveryMs());
        assertEquals(0, shard.stateMachine.size());
        shard.refused(Errors.INVALID_PRODUCER_ID_MAPPING, add(producer, ORDERS));
    }

    @Test
    void transactionsAreListedByStateProducerAndAge() {
        var producer = shard.ready(initProducerId());
        shard.done(add(producer, ORDERS));
        shard.advance(1_000);
        var all = List.of(shard.transaction());
        assertEquals(all, list(Set.of(), Set.of(), -1));
        assertEquals(all, list(Set.of("Ongoing", "Empty"), Set.of(producer.id()), 999));
        assertTrue(list(Set.of("Empty"), Set.of(), -1).isEmpty());
        assertTrue(list(Set.of(), Set.of(producer.id() + 1), -1).isEmpty());
        assertTrue(list(Set.of(), Set.of(), 1_000).isEmpty());
        shard.refused(Errors.TRANSACTIONAL_ID_NOT_FOUND, (token, _) -> new TxnCommand.Describe(token, "nobody"));
    }

    private List<TransactionMetadata> list(Set<String> states, Set<Long> producers, long longerMs) {
        return List.copyOf(shard.list(new TxnCommand.ListAll(0, states, producers, longerMs)));
    }
}
