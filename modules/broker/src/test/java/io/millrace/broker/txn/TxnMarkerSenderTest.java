package io.millrace.broker.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.coordinator.txn.TxnCommand;
import io.millrace.coordinator.txn.TxnPartition;
import io.millrace.coordinator.txn.WriteMarkersTask;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.Promise;
import io.millrace.model.Seeds;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient;
import io.millrace.rpc.BrokerClient.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends markers to partition leaders that move, refuse the marker or do not respond.
class TxnMarkerSenderTest {

    private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(5, (short) 3);

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    /// The nodes that got a request, in order.
    private final List<Integer> requested = new ArrayList<>();

    /// The error of each partition when its leader writes a marker; none if absent.
    private final Map<Integer, Errors> errors = new HashMap<>();
    private final Set<Integer> unresponsive = new HashSet<>();
    private final Map<Integer, Integer> written = new HashMap<>();
    private boolean isClosed;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 1);
    }

    /// A node that writes markers unless the partition has an error.
    private BrokerClient client(int node) {
        return new BrokerClient() {
            @Override
            public Promise<Outcome> send(ApiKeys api, short version, ApiMessage request, Duration timeout) {
                requested.add(node);
                if (unresponsive.contains(node)) return Promise.completed(new Outcome.NoResponse("connection refused"));
                return Promise.completed(new Outcome.Response(response(node, (WriteTxnMarkersRequestData) request)));
            }

            @Override
            public void close() {}
        };
    }

    private WriteTxnMarkersResponseData response(int node, WriteTxnMarkersRequestData request) {
        var marker = request.markers().getFirst();
        assertEquals(PRODUCER, new ProducerIdAndEpoch(marker.producerId(), marker.producerEpoch()));
        assertTrue(marker.transactionResult());
        var result = new WritableTxnMarkerResult().setProducerId(marker.producerId());
        for (var topic : marker.topics()) {
            var partitions = topic.partitionIndexes().stream()
                    .map(index -> {
                        var code = leader(index) == node
                                ? errors.getOrDefault(index, Errors.NONE)
                                : Errors.NOT_LEADER_OR_FOLLOWER;
                        if (code == Errors.NONE) written.merge(index, 1, Integer::sum);
                        return new WritableTxnMarkerPartitionResult()
                                .setPartitionIndex(index)
                                .setErrorCode(code.code());
                    })
                    .toList();
            result.topics()
                    .add(new WritableTxnMarkerTopicResult()
                            .setName(topic.name())
                            .setPartitions(partitions));
        }
        return new WriteTxnMarkersResponseData().setMarkers(List.of(result));
    }

    private int leader(int index) {
        return fixture.shard(0)
                .image()
                .topic("orders")
                .orElseThrow()
                .partitions()
                .get(index)
                .leader();
    }

    private void create(int... leaders) {
        var records = new ArrayList<MetadataRecord>();
        records.add(new MetadataRecord.TopicCreated(BrokerFixture.ORDERS, "orders"));
        for (int i = 0; i < leaders.length; i++)
            records.add(new MetadataRecord.PartitionCreated(BrokerFixture.ORDERS, i, state(leaders[i], 0)));
        fixture.applyRecords(records.toArray(MetadataRecord[]::new));
    }

    private static PartitionState state(int leader, int epoch) {
        var replicas = List.of(20, 21, 22);
        return new PartitionState(replicas, replicas, List.of(), leader, epoch, epoch);
    }

    private void setLeader(int index, int leader, int epoch) {
        fixture.applyRecords(new MetadataRecord.PartitionChanged(BrokerFixture.ORDERS, index, state(leader, epoch)));
    }

    private Promise<TxnCommand> send(int partitions) {
        var sender = new TxnMarkerSender(
                fixture.shard(0), 9, new BrokerClients(this::client), new BrokerClients(this::client), () -> isClosed);
        var all = new TreeSet<TxnPartition>();
        IntStream.range(0, partitions).forEach(index -> all.add(new TxnPartition("orders", index)));
        return sender.run(new WriteMarkersTask("t", PRODUCER, true, all, 2));
    }

    private void advanceSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) fixture.advanceTime(1_000);
    }

    @Test
    void eachLeaderGetsOneRequestForAllItsPartitions() {
        create(20, 21, 20);
        assertEquals(new TxnCommand.MarkersWritten("t", PRODUCER), send(3).value());
        assertEquals(List.of(20, 21), requested);
        assertEquals(Map.of(0, 1, 1, 1, 2, 1), written);
    }

    @Test
    void onlyPartitionsThatRefuseTheMarkerAreRetried() {
        create(20, 20);
        errors.put(1, Errors.NOT_ENOUGH_REPLICAS);
        var done = send(2);
        advanceSeconds(5);
        assertFalse(done.isDone());
        errors.remove(1);
        advanceSeconds(2);
        assertTrue(done.isDone());
        assertEquals(Map.of(0, 1, 1, 1), written);
    }

    @Test
    void aMarkerThatWasWrittenBeforeIsNotRetried() {
        create(20);
        errors.put(0, Errors.INVALID_PRODUCER_EPOCH);
        assertTrue(send(1).isDone());
    }

    @Test
    void theNextLeaderGetsTheMarkerWhenTheFirstFails() {
        create(20);
        unresponsive.add(20);
        var done = send(1);
        setLeader(0, -1, 1);
        advanceSeconds(3);
        assertFalse(done.isDone());
        setLeader(0, 21, 2);
        advanceSeconds(2);
        assertTrue(done.isDone());
        assertEquals(21, requested.getLast());
    }

    @Test
    void deletedPartitionsNeedNoMarker() {
        create(20);
        unresponsive.add(20);
        var done = send(1);
        fixture.applyRecords(new MetadataRecord.TopicDeleted(BrokerFixture.ORDERS));
        advanceSeconds(1);
        assertTrue(done.isDone());
    }

    @Test
    void aClosedCoordinatorStopsSending() {
        create(20);
        unresponsive.add(20);
        var done = send(1);
        isClosed = true;
        advanceSeconds(3);
        assertEquals(1, requested.size());
        assertFalse(done.isDone());
        assertEquals(0, fixture.loops.getFirst().timers(), "no retry is scheduled");
    }

    @Test
    void everyPartitionGetsItsMarkerDespiteLeaderChangesAndErrors() {
        long seed = Seeds.any();
        var random = new Random(seed);
        int partitions = 8;
        create(new int[partitions]);
        var codes =
                List.of(Errors.NONE, Errors.NOT_ENOUGH_REPLICAS, Errors.REQUEST_TIMED_OUT, Errors.KAFKA_STORAGE_ERROR);
        var done = send(partitions);
        for (int epoch = 1; epoch < 200; epoch++) {
            setLeader(random.nextInt(partitions), random.nextInt(4) == 0 ? -1 : 20 + random.nextInt(3), epoch);
            errors.put(random.nextInt(partitions), codes.get(random.nextInt(codes.size())));
            if (!unresponsive.remove(20 + random.nextInt(3))) unresponsive.add(20 + random.nextInt(3));
            fixture.advanceTime(random.nextInt(300));
        }
        errors.clear();
        unresponsive.clear();
        for (int i = 0; i < partitions; i++) setLeader(i, 20, 1_000);
        advanceSeconds(3);
        assertTrue(done.isDone(), "seed " + seed);
        assertEquals(partitions, written.size(), "seed " + seed);
    }
}
