package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks the responses to a transactional producer whose requests are late, repeated or out of order, after a
/// timeout, and when another instance takes over.
@Tag("full")
@Tag("protocol")
@ExtendWith(SharedBroker.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionErrorsScenario {

    private static final int NEW = 5;
    private static final int OLD = 4;
    private static final int LONG_MS = 60_000;

    private String topic = "";

    @BeforeAll
    void createTopic(BrokerProcess broker) {
        topic = TestTopics.create(broker, "transactions", 1);
    }

    /// The coordinator has aborted the transaction. The producer aborts it as well, and continues.
    @Test
    void afterATimeoutAProducerAbortsAndContinues(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            var transactions = RawTransactions.of(rpc, topic);
            long id = transactions.init(500).producerId();
            assertEquals("NONE", transactions.begin(id, 0));
            assertEquals("CompleteAbort 1", transactions.awaitEnd());
            assertEquals("INVALID_TXN_STATE", transactions.end(NEW, id, 0, true));
            assertEquals("PRODUCER_FENCED", transactions.begin(id, 0));
            assertEquals("epoch 1", transactions.end(NEW, id, 0, false));
            assertEquals("epoch 1", transactions.end(NEW, id, 0, false));
            assertEquals("NONE", transactions.begin(id, 1));
            assertEquals("epoch 2", transactions.end(NEW, id, 1, true));
        }
    }

    /// An old producer keeps its epoch, so it cannot abort with it. But it can renew its epoch.
    @Test
    void afterATimeoutAnOldProducerRenewsItsEpoch(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            var transactions = RawTransactions.of(rpc, topic);
            long id = transactions.init(500).producerId();
            assertEquals("NONE", transactions.begin(id, 0));
            assertEquals("CompleteAbort 1", transactions.awaitEnd());
            assertEquals("PRODUCER_FENCED", transactions.end(OLD, id, 0, false));
            assertEquals("PRODUCER_FENCED", transactions.end(OLD, id, 0, true));
            assertEquals("epoch 1", transactions.renew(id, 0));
            assertEquals("epoch 1", transactions.renew(id, 0));
            assertEquals("NONE", transactions.begin(id, 1));
            assertEquals("NONE", transactions.end(OLD, id, 1, true));
        }
    }

    @Test
    void aNewInstanceAbortsTheOpenTransactionAndFencesItsProducer(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            var transactions = RawTransactions.of(rpc, topic);
            long id = transactions.init(LONG_MS).producerId();
            assertEquals("NONE", transactions.begin(id, 0));
            assertEquals("epoch 2", RawTransactions.result(transactions.init(LONG_MS)));
            for (int epoch = 0; epoch <= 1; epoch++) {
                assertEquals("PRODUCER_FENCED", transactions.begin(id, epoch));
                assertEquals("PRODUCER_FENCED", transactions.end(NEW, id, epoch, true));
                assertEquals("PRODUCER_FENCED", transactions.end(OLD, id, epoch, false));
                assertEquals("PRODUCER_FENCED", transactions.renew(id, epoch));
            }
            assertEquals("NONE", transactions.begin(id, 2));
            assertEquals("epoch 3", transactions.end(NEW, id, 2, true));
        }
    }

    @Test
    void aRepeatedEndHasTheSameResultOrIsRefused(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            var transactions = RawTransactions.of(rpc, topic);
            long id = transactions.init(LONG_MS).producerId();
            assertEquals("INVALID_TXN_STATE", transactions.end(NEW, id, 0, true));
            assertEquals("epoch 1", transactions.end(NEW, id, 0, false));
            assertEquals("NONE", transactions.begin(id, 1));
            assertEquals("PRODUCER_FENCED", transactions.end(NEW, id, 0, false));
            assertEquals("INVALID_PRODUCER_ID_MAPPING", transactions.end(NEW, id + 1, 1, true));
            assertEquals("epoch 2", transactions.end(NEW, id, 1, true));
            assertEquals("epoch 2", transactions.end(NEW, id, 1, true));
            assertEquals("INVALID_TXN_STATE", transactions.end(NEW, id, 1, false));
            assertEquals("INVALID_TXN_STATE", transactions.end(NEW, id, 2, true));
            assertEquals("PRODUCER_FENCED", transactions.end(NEW, id, 3, true));
        }
    }

    @Test
    void aRepeatedEndOfAnOldProducerHasTheSameResultOrIsRefused(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            var transactions = RawTransactions.of(rpc, topic);
            long id = transactions.init(LONG_MS).producerId();
            assertEquals("INVALID_TXN_STATE", transactions.end(OLD, id, 0, false));
            for (boolean commit : new boolean[] {true, false}) {
                assertEquals("NONE", transactions.begin(id, 0));
                assertEquals("NONE", transactions.end(OLD, id, 0, commit));
                assertEquals("NONE", transactions.end(OLD, id, 0, commit));
                assertEquals("INVALID_TXN_STATE", transactions.end(OLD, id, 0, !commit));
                assertEquals("PRODUCER_FENCED", transactions.end(OLD, id, 1, commit));
            }
        }
    }

    /// The response to InitProducerId was lost: the epoch changes once, and the transaction that it ended is over.
    @Test
    void aRepeatedRenewalHasTheSameResult(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            var transactions = RawTransactions.of(rpc, topic);
            long id = transactions.init(LONG_MS).producerId();
            assertEquals("NONE", transactions.begin(id, 0));
            assertEquals("epoch 1", transactions.renew(id, 0));
            assertEquals("epoch 1", transactions.renew(id, 0));
            assertEquals("PRODUCER_FENCED", transactions.end(NEW, id, 0, false));
            assertEquals("epoch 2", transactions.renew(id, 1));
            assertEquals("PRODUCER_FENCED", transactions.renew(id, 0));
        }
    }
}
