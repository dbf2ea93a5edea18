package io.millrace.broker.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.broker.BrokerFixture;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.coordinator.txn.TxnCommand;
import io.millrace.coordinator.txn.TxnCoordinatorConfig;
import io.millrace.coordinator.txn.TxnPartition;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.coordinator.txn.TxnState;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.CoordinatorRuntime;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import io.millrace.rpc.BrokerClient;
import io.millrace.rpc.BrokerClient.Outcome;
import io.millrace.tiering.cut.HeldCommits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The transaction coordinator on real partitions, with two event loops that the test runs.
class TransactionCoordinatorTest {

    private static final Uuid STATE = new Uuid(8, 8);
    private static final String ID = "payments";
    private static final TxnPartition ORDERS = new TxnPartition("orders", 1);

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
        fixture.create(TopicNameRules.TRANSACTION_STATE, STATE, 4);
        fixture.createOrders(2);
        load();
    }

    /// Replaces the coordinator by a new one, which loads its state from the log.
    private void takeOver() {
        fixture.shards.all().forEach(transactions::close);
        load();
    }

    private void load() {
        transactions =
                new TransactionCoordinator(fixture.shardContext, fixture.shards, TxnCoordinatorConfig.defaults());
        fixture.shards.all().forEach(transactions::onMetadataUpdate);
        fixture.runAll();
    }

    private TxnResponse submit(LongFunction<TxnCommand> command) {
        var response = transactions.submit(fixture.shard(0), ID, command);
        fixture.runAll();
        if (!response.isDone()) fixture.advanceTime(1_000);
        return response.value();
    }

    private ProducerIdAndEpoch submitForProducer(LongFunction<TxnCommand> command) {
        return assertInstanceOf(TxnResponse.ProducerReady.class, submit(command))
                .producer();
    }

    private TxnResponse add(ProducerIdAndEpoch producer, TxnPartition partition) {
        var partitions = new TreeSet<>(List.of(partition));
        var response = transactions.addPartitions(
                fixture.shard(0),
                ID,
                partitions,
                token -> new TxnCommand.AddPartitions(token, ID, producer, partitions, 2));
        fixture.runAll();
        return response.value();
    }

    private TxnState state() {
        return assertInstanceOf(TxnResponse.Described.class, submit(token -> new TxnCommand.Describe(token, ID)))
                .transaction()
                .state();
    }

    @Test
    void theNextCoordinatorContinuesTheTransaction() {
        var producer = submitForProducer(
                token -> new TxnCommand.InitProducerId(token, ID, 1_000, ProducerIdAndEpoch.NONE, 42));
        assertEquals(new ProducerIdAndEpoch(42, (short) 0), producer);
        assertEquals(new TxnResponse.Done(), add(producer, ORDERS));
        takeOver();
        assertEquals(TxnState.ONGOING, state());
        submitForProducer(token -> new TxnCommand.EndTxn(token, ID, producer, true, 2, TxnCommand.NO_PRODUCER_ID));
        takeOver();
        assertEquals(TxnState.PREPARE_COMMIT, state());
    }

    @Test
    void aCommitWaitsForACutButNotForEver() {
        var producer = submitForProducer(
                token -> new TxnCommand.InitProducerId(token, ID, 60_000, ProducerIdAndEpoch.NONE, 42));
        add(producer, ORDERS);
        assertEquals(new HeldCommits(List.of(0, 1, 2, 3), List.of()), hold(1));
        assertEquals(HeldCommits.NONE, hold(2));

        transactions.submit(
                fixture.shard(1),
                ID,
                token -> new TxnCommand.EndTxn(token, ID, producer, true, 2, TxnCommand.NO_PRODUCER_ID));
        fixture.runAll();
        assertEquals(TxnState.ONGOING, state());
        fixture.advanceTime(2_000);
        assertEquals(TxnState.PREPARE_COMMIT, state());
        var hasLasted = transactions.releaseCommits(fixture.shard(0), 1);
        fixture.runAll();
        assertFalse(hasLasted.value());

        assertEquals(List.of(42L), hold(3).unfinished(), "no markers are written here");
    }

    private HeldCommits hold(long id) {
        var held = transactions.holdCommits(fixture.shard(0), id);
        fixture.runAll();
        if (!held.isDone()) fixture.advanceTime(600);
        return held.value();
    }

    @Test
    void unknownPartitionsAreNotAdded() {
        var producer = submitForProducer(
                token -> new TxnCommand.InitProducerId(token, ID, 1_000, ProducerIdAndEpoch.NONE, 42));
        assertEquals(
                new TxnResponse.Refused(Errors.UNKNOWN_TOPIC_OR_PARTITION),
                add(producer, new TxnPartition("orders", 2)));
        assertEquals(TxnState.EMPTY, state());
    }

    @Test
    void aNodeThatDoesNotLeadThePartitionRefusesCommands() {
        fixture.shards.all().forEach(transactions::close);
        assertEquals(
                new TxnResponse.Refused(Errors.NOT_COORDINATOR), submit(token -> new TxnCommand.Describe(token, ID)));
    }

    /// A client of the coordinating node that calls its handler directly.
    private BrokerClient coordinator(int node) {
        assertEquals(BrokerFixture.NODE, node);
        return new BrokerClient() {
            @Override
            @SuppressWarnings("unchecked")
            public Promise<Outcome> send(ApiKeys api, short version, ApiMessage request, Duration timeout) {
                ApiHandler<?, ?> handler = new AddPartitionsToTxnHandler(transactions);
                var context = TestRequests.of(version, fixture.shard(0));
                return ((ApiHandler<ApiMessage, ApiMessage>) handler)
                        .handle(context, request)
                        .map(Outcome.Response::new);
            }

            @Override
            public void close() {}
        };
    }

    private Errors verify(ProducerIdAndEpoch producer, int partition, boolean mayAddPartition) {
        var client = new RemoteTxnCoordinatorClient(_ -> new BrokerClients(this::coordinator));
        var entry = new TxnCoordinatorClient.VerificationRequest(
                ID, producer.id(), producer.epoch(), BrokerFixture.ORDERS, partition, mayAddPartition);
        var response = client.verify(fixture.shard(0), entry);
        assertFalse(response.isDone(), "before it is committed");
        fixture.runAll();
        return response.value();
    }

    @Test
    void aPartitionVerifiesTheTransactionOfABatch() {
        var producer = submitForProducer(
                token -> new TxnCommand.InitProducerId(token, ID, 1_000, ProducerIdAndEpoch.NONE, 42));
        assertEquals(Errors.TRANSACTION_ABORTABLE, verify(producer, 0, false));
        assertEquals(Errors.NONE, verify(producer, 0, true));
        assertEquals(Errors.NONE, verify(producer, 0, false));
        var next = submitForProducer(
                token -> new TxnCommand.EndTxn(token, ID, producer, true, 2, TxnCommand.NO_PRODUCER_ID));
        assertEquals(Errors.INVALID_PRODUCER_EPOCH, verify(producer, 0, true));
        assertEquals(Errors.CONCURRENT_TRANSACTIONS, verify(next, 0, true));
        assertEquals(Errors.NOT_ENOUGH_REPLICAS, verify(next, 0, false), "old producers must retry");
        assertEquals(Errors.INVALID_PRODUCER_ID_MAPPING, verify(new ProducerIdAndEpoch(7, (short) 0), 0, true));
    }

    /// Responses of one client arrive in the order of the requests.
    @Test
    void eachCoordinatorPartitionHasItsOwnClient() {
        var created = new AtomicInteger();
        var clients = new BrokerClients(_ -> {
            created.incrementAndGet();
            return BrokerClient.NO_PEERS;
        });
        var client = new RemoteTxnCoordinatorClient(_ -> clients);
        var partitions = new TreeSet<Integer>();
        for (int i = 0; i < 50; i++) {
            var id = "payments " + i;
            partitions.add(CoordinatorRuntime.partitionOf(id, 4));
            var _ = client.verify(
                    fixture.shard(0),
                    new TxnCoordinatorClient.VerificationRequest(id, 42, (short) 0, BrokerFixture.ORDERS, 0, true));
        }
        assertEquals(4, partitions.size());
        assertEquals(4, created.get());
    }

    @Test
    void withoutACoordinatorTheProducerMustRetry() {
        var unreachable = new RemoteTxnCoordinatorClient(_ -> new BrokerClients(_ -> BrokerClient.NO_PEERS));
        var entry = new TxnCoordinatorClient.VerificationRequest(ID, 42, (short) 0, BrokerFixture.ORDERS, 0, true);
        assertEquals(
                Errors.NOT_ENOUGH_REPLICAS,
                unreachable.verify(fixture.shard(0), entry).value());
    }

    /// Otherwise the next coordinator would abort a transaction that has only just begun.
    @Test
    void aJumpOfTheWallClockExpiresNeitherTransactionsNorIds() {
        var producer = submitForProducer(
                token -> new TxnCommand.InitProducerId(token, ID, 60_000, ProducerIdAndEpoch.NONE, 42));
        add(producer, ORDERS);
        fixture.clock.jump(TimeUnit.DAYS.toMillis(400));
        takeOver();
        fixture.advanceTime(30_000);
        assertEquals(TxnState.ONGOING, state());
        takeOver();
        fixture.advanceTime(31_000);
        assertEquals(TxnState.PREPARE_ABORT, state());
    }

    @Test
    void anUnusedIdExpiresByElapsedTimeAcrossCoordinators() {
        submitForProducer(token -> new TxnCommand.InitProducerId(token, ID, 60_000, ProducerIdAndEpoch.NONE, 42));
        fixture.clock.jump(TimeUnit.DAYS.toMillis(400));
        advanceDays(4);
        takeOver();
        advanceDays(2);
        assertEquals(TxnState.EMPTY, state());
        advanceDays(2);
        assertEquals(
                new TxnResponse.Refused(Errors.TRANSACTIONAL_ID_NOT_FOUND),
                submit(token -> new TxnCommand.Describe(token, ID)));
    }

    private void advanceDays(int days) {
        for (int hour = 0; hour < 24 * days; hour++) fixture.advanceTime(TimeUnit.HOURS.toMillis(1));
    }
}
