package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Repeats the commit marker of a transaction after the producer has put offsets into its next transaction.
@Tag("full")
@Tag("protocol")
@ExtendWith(SharedBroker.class)
class LateMarkerScenario {

    private static final String OFFSETS = "__consumer_offsets";

    /// The versions of TxnOffsetCommit and EndTxn from which each transaction has its own epoch.
    private static final int NEW = 5;
    private static final int OLD = 4;

    @Test
    void aLateMarkerDoesNotCommitTheOffsetsOfTheNextTransaction(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            var producer = Producer.start(broker, rpc);
            producer.begin(0);
            assertEquals("epoch 1", producer.end(NEW, 0, true));
            producer.begin(1);
            producer.sendOffset(NEW, 1, 7);

            assertEquals(Errors.INVALID_PRODUCER_EPOCH, producer.commitMarker(0, 0));
            assertEquals(Errors.INVALID_PRODUCER_EPOCH, producer.commitMarker(0, 2));
            assertEquals(Errors.INVALID_PRODUCER_EPOCH, producer.commitMarker(1, 2));
            assertEquals("UNSTABLE_OFFSET_COMMIT -1", producer.stableOffset());

            assertEquals("epoch 2", producer.end(NEW, 1, false));
            producer.transactions().awaitEnd();
            assertEquals("NONE -1", producer.stableOffset());
        }
    }

    @Test
    void aLateMarkerIsAlsoRefusedAfterACrash() throws Exception {
        try (var broker = BrokerProcess.start(Map.of());
                var rpc = RawConnection.connect(broker)) {
            var before = Producer.start(broker, rpc);
            before.begin(0);
            before.sendOffset(NEW, 0, 3);
            assertEquals("epoch 1", before.end(NEW, 0, true));
            before.begin(1);
            before.sendOffset(NEW, 1, 7);

            broker.kill9();
            broker.restart();

            try (var reconnected = RawConnection.connect(broker)) {
                var producer = before.continueOn(reconnected);
                assertEquals(Errors.INVALID_PRODUCER_EPOCH, producer.commitMarker(1, 2));
                assertEquals("UNSTABLE_OFFSET_COMMIT -1", producer.stableOffset());
                assertEquals("epoch 2", producer.end(NEW, 1, false));
                producer.transactions().awaitEnd();
                assertEquals("NONE 3", producer.stableOffset());
            }
        }
    }

    /// Such a producer keeps its epoch, so nothing in a marker says which of its transactions is meant.
    @Test
    void aMarkerOfAnOldProducerEndsTheTransactionThatIsOpen(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            var producer = Producer.start(broker, rpc);
            producer.begin(0);
            assertEquals("NONE", producer.end(OLD, 0, true));
            producer.begin(0);
            producer.sendOffset(OLD, 0, 7);

            assertEquals(Errors.NONE, producer.commitMarker(0, 0));
            assertEquals("NONE 7", producer.stableOffset());
            assertEquals("NONE", producer.end(OLD, 0, true));
            assertEquals("CompleteCommit 0", producer.transactions().awaitEnd());
        }
    }

    private record Producer(
            RawConnection rpc, RawTransactions transactions, long id, String group, int groupPartition) {

        static Producer start(BrokerProcess broker, RawConnection rpc) {
            var transactions = RawTransactions.of(rpc, TestTopics.create(broker, "late-marker", 1));
            var group = TestTopics.uniqueName("late-marker");
            RawGroup.awaitCoordinator(rpc, group);
            int partitions = TestTopics.endOffsets(broker, OFFSETS).size();
            return new Producer(
                    rpc,
                    transactions,
                    transactions.init(60_000).producerId(),
                    group,
                    Utils.abs(group.hashCode()) % partitions);
        }

        Producer continueOn(RawConnection connection) {
            RawGroup.awaitCoordinator(connection, group);
            var continued = new RawTransactions(connection, transactions.id(), transactions.topic());
            return new Producer(connection, continued, id, group, groupPartition);
        }

        void begin(int epoch) {
            var request = new AddOffsetsToTxnRequestData()
                    .setTransactionalId(transactions.id())
                    .setGroupId(group)
                    .setProducerId(id)
                    .setProducerEpoch((short) epoch);
            Await.until("the next transaction", () -> {
                AddOffsetsToTxnResponseData response = rpc.call(ApiKeys.ADD_OFFSETS_TO_TXN, 4, request);
                return response.errorCode() == Errors.NONE.code();
            });
        }

        void sendOffset(int version, int epoch, long offset) throws IOException {
            var topic = new TxnOffsetCommitRequestTopic()
                    .setName(transactions.topic())
                    .setPartitions(List.of(new TxnOffsetCommitRequestPartition().setCommittedOffset(offset)));
            var request = new TxnOffsetCommitRequestData()
                    .setTransactionalId(transactions.id())
                    .setGroupId(group)
                    .setProducerId(id)
                    .setProducerEpoch((short) epoch)
                    .setTopics(List.of(topic));
            TxnOffsetCommitResponseData response = rpc.call(ApiKeys.TXN_OFFSET_COMMIT, version, request);
            assertEquals(
                    Errors.NONE,
                    Errors.forCode(
                            response.topics().getFirst().partitions().getFirst().errorCode()));
        }

        String end(int version, int epoch, boolean commit) {
            return transactions.end(version, id, epoch, commit);
        }

        /// Sends a marker as the first coordinator of the transactional id would.
        Errors commitMarker(int epoch, int transactionVersion) throws IOException {
            var topic = new WritableTxnMarkerTopic().setName(OFFSETS).setPartitionIndexes(List.of(groupPartition));
            var marker = new WritableTxnMarker()
                    .setProducerId(id)
                    .setProducerEpoch((short) epoch)
                    .setTransactionResult(true)
                    .setTransactionVersion((byte) transactionVersion)
                    .setTopics(List.of(topic));
            WriteTxnMarkersResponseData response = rpc.call(
                    ApiKeys.WRITE_TXN_MARKERS, 2, new WriteTxnMarkersRequestData().setMarkers(List.of(marker)));
            return Errors.forCode(response.markers()
                    .getFirst()
                    .topics()
                    .getFirst()
                    .partitions()
                    .getFirst()
                    .errorCode());
        }

        String stableOffset() throws IOException {
            var topic =
                    new OffsetFetchRequestTopic().setName(transactions.topic()).setPartitionIndexes(List.of(0));
            var request = new OffsetFetchRequestData()
                    .setGroupId(group)
                    .setRequireStable(true)
                    .setTopics(List.of(topic));
            OffsetFetchResponseData response = rpc.call(ApiKeys.OFFSET_FETCH, 7, request);
            var partition = response.topics().getFirst().partitions().getFirst();
            return Errors.forCode(partition.errorCode()) + " " + partition.committedOffset();
        }
    }
}
