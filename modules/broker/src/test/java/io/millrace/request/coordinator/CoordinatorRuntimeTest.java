package io.millrace.request.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.broker.txn.TransactionCoordinator;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.coordinator.txn.TxnCommand;
import io.millrace.coordinator.txn.TxnCoordinatorConfig;
import io.millrace.coordinator.txn.TxnPartition;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.coordinator.txn.TxnState;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A coordinator that has failed is reloaded, even without a request. Tested with transaction coordinators.
class CoordinatorRuntimeTest {

    private static final Uuid STATE = new Uuid(8, 8);
    private static final String ID = "payments";

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private TransactionCoordinator transactions;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 2);
        fixture.create(TopicNameRules.TRANSACTION_STATE, STATE, 1);
        fixture.createOrders(1);
        load();
    }

    private void load() {
        transactions =
                new TransactionCoordinator(fixture.shardContext, fixture.shards, TxnCoordinatorConfig.defaults());
        fixture.shards.all().forEach(transactions::onMetadataUpdate);
        fixture.runAll();
    }

    private TxnResponse submit(LongFunction<TxnCommand> command) {
        return completed(transactions.submit(fixture.shard(0), ID, command));
    }

    private <T> T completed(Promise<T> response) {
        fixture.runAll();
        return response.value();
    }

    /// Starts a transaction with a timeout of one second.
    private void beginTransaction() {
        var ready = submit(token -> new TxnCommand.InitProducerId(token, ID, 1_000, ProducerIdAndEpoch.NONE, 42));
        var producer = assertInstanceOf(TxnResponse.ProducerReady.class, ready).producer();
        var orders = new TreeSet<>(List.of(new TxnPartition("orders", 0)));
        assertEquals(
                new TxnResponse.Done(), submit(token -> new TxnCommand.AddPartitions(token, ID, producer, orders, 2)));
    }

    private long logEnd() {
        return Objects.requireNonNull(fixture.shards.owner(STATE, 0).partitionIfOpen(STATE, 0))
                .logEndOffset();
    }

    private List<TxnResponse> list() {
        return completed(transactions.submitToAll(
                fixture.shard(0), token -> new TxnCommand.ListAll(token, Set.of(), Set.of(), -1)));
    }

    /// Consumers wait for the end of the transaction.
    @Test
    void aTransactionTimesOutAfterATemporaryLogFailureWithoutAnyRequest() throws IOException {
        beginTransaction();
        fixture.flipBit(TopicNameRules.TRANSACTION_STATE);
        fixture.shards.all().forEach(transactions::close);
        load();
        long before = logEnd();
        fixture.advanceTime(10_000);
        assertEquals(before, logEnd(), "the log still cannot be read");

        fixture.flipBit(TopicNameRules.TRANSACTION_STATE);
        fixture.advanceTime(10_000);
        fixture.advanceTime(1);
        assertTrue(logEnd() > before, "the transaction was not aborted");
        var described = submit(token -> new TxnCommand.Describe(token, ID));
        assertEquals(
                TxnState.PREPARE_ABORT,
                assertInstanceOf(TxnResponse.Described.class, described)
                        .transaction()
                        .state());
    }

    @Test
    void aRequestToAllCoordinatorsReloadsThoseWhosePartitionWasReopened() {
        beginTransaction();
        fixture.disk.isFull = true;
        var refused = submit(token -> new TxnCommand.InitProducerId(token, ID, 1_000, ProducerIdAndEpoch.NONE, 43));
        assertEquals(new TxnResponse.Refused(Errors.NOT_COORDINATOR), refused);
        fixture.disk.isFull = false;
        fixture.advanceTime(1_000);

        assertEquals(List.of(new TxnResponse.Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS)), list());
        var listed = assertInstanceOf(TxnResponse.Listed.class, list().getFirst());
        assertEquals(ID, listed.transactions().getFirst().id());
    }

    /// The new topic has the same leader and leader epoch as the deleted one.
    @Test
    void aRecreatedTopicHasNewCoordinators() {
        beginTransaction();
        var again = new Uuid(9, 9);
        fixture.applyRecords(
                new TopicDeleted(STATE),
                new TopicCreated(again, TopicNameRules.TRANSACTION_STATE),
                new PartitionCreated(again, 0, PartitionState.ofReplicas(List.of(BrokerFixture.NODE))));
        fixture.shards.all().forEach(transactions::onMetadataUpdate);
        fixture.runAll();
        var listed = assertInstanceOf(TxnResponse.Listed.class, list().getFirst());
        assertEquals(List.of(), listed.transactions());
        beginTransaction();
    }

    /// The other node loads the coordinator.
    @Test
    void aFormerLeaderDoesNotReloadItsCoordinators() throws IOException {
        beginTransaction();
        fixture.flipBit(TopicNameRules.TRANSACTION_STATE);
        fixture.shards.all().forEach(transactions::close);
        load();
        fixture.flipBit(TopicNameRules.TRANSACTION_STATE);
        long before = logEnd();
        fixture.shards.all().forEach(transactions::close);
        fixture.advanceTime(10_000);
        fixture.advanceTime(1);
        assertEquals(before, logEnd());
        assertEquals(List.of(), list());
    }
}
