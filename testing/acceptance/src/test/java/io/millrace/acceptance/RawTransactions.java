package io.millrace.acceptance;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Sends the requests of a transactional producer one by one, with any epoch. Requests are retried while the
/// coordinator is still busy with the previous one.
///
/// Results are short texts: the error code, or the epoch with which the producer continues.
///
/// @param id the transactional id
record RawTransactions(RawConnection rpc, String id, String topic) {

    private static final byte TRANSACTION = 1;
    private static final int WITH_PRODUCER_ID = 4;
    private static final short NO_EPOCH = -1;

    /// Errors of a coordinator that still writes markers, or has just become one.
    private static final Set<Errors> BUSY =
            Set.of(Errors.CONCURRENT_TRANSACTIONS, Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.NOT_COORDINATOR);

    /// Waits until the coordinator of the id is ready.
    static RawTransactions of(RawConnection rpc, String topic) {
        var id = TestTopics.uniqueName("raw");
        var request = new FindCoordinatorRequestData().setKeyType(TRANSACTION).setCoordinatorKeys(List.of(id));
        Await.until("the coordinator of " + id, () -> {
            FindCoordinatorResponseData response = rpc.call(ApiKeys.FIND_COORDINATOR, 4, request);
            return response.coordinators().getFirst().errorCode() == Errors.NONE.code();
        });
        return new RawTransactions(rpc, id, topic);
    }

    /// InitProducerId of a new instance, which begins with a new epoch.
    InitProducerIdResponseData init(int timeoutMs) {
        return init(timeoutMs, -1, NO_EPOCH);
    }

    /// InitProducerId of a producer that continues after an error (KIP-360).
    String renew(long producerId, int epoch) {
        return result(init(60_000, producerId, epoch));
    }

    private InitProducerIdResponseData init(int timeoutMs, long producerId, int epoch) {
        var request = new InitProducerIdRequestData()
                .setTransactionalId(id)
                .setTransactionTimeoutMs(timeoutMs)
                .setProducerId(producerId)
                .setProducerEpoch((short) epoch);
        return Await.value("InitProducerId", Await.DEFAULT_TIMEOUT, () -> {
            InitProducerIdResponseData response = rpc.call(ApiKeys.INIT_PRODUCER_ID, WITH_PRODUCER_ID, request);
            return isBusy(response.errorCode()) ? Optional.empty() : Optional.of(response);
        });
    }

    /// AddPartitionsToTxn for partition 0, which begins a transaction.
    String begin(long producerId, int epoch) {
        var topics = new AddPartitionsToTxnTopicCollection();
        topics.add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(List.of(0)));
        var request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(id)
                .setV3AndBelowProducerId(producerId)
                .setV3AndBelowProducerEpoch((short) epoch)
                .setV3AndBelowTopics(topics);
        return Await.value("AddPartitionsToTxn", Await.DEFAULT_TIMEOUT, () -> {
            AddPartitionsToTxnResponseData response = rpc.call(ApiKeys.ADD_PARTITIONS_TO_TXN, 3, request);
            short code = response.resultsByTopicV3AndBelow()
                    .find(topic)
                    .resultsByPartition()
                    .iterator()
                    .next()
                    .partitionErrorCode();
            return isBusy(code)
                    ? Optional.empty()
                    : Optional.of(Errors.forCode(code).name());
        });
    }

    /// EndTxn.
    ///
    /// @param version 5 for producers that get a new epoch with each transaction, up to 4 for older ones
    String end(int version, long producerId, int epoch, boolean commit) {
        var request = new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producerId)
                .setProducerEpoch((short) epoch)
                .setCommitted(commit);
        return Await.value("EndTxn", Await.DEFAULT_TIMEOUT, () -> {
            EndTxnResponseData response = rpc.call(ApiKeys.END_TXN, version, request);
            if (isBusy(response.errorCode())) return Optional.empty();
            return Optional.of(result(response.errorCode(), response.producerEpoch()));
        });
    }

    /// Waits until the transaction is over, and returns its state and epoch.
    String awaitEnd() {
        var request = new DescribeTransactionsRequestData().setTransactionalIds(List.of(id));
        return Await.value("the end of the transaction", Await.DEFAULT_TIMEOUT, () -> {
            DescribeTransactionsResponseData response = rpc.call(ApiKeys.DESCRIBE_TRANSACTIONS, 0, request);
            var state = response.transactionStates().getFirst();
            return state.transactionState().startsWith("Complete")
                    ? Optional.of(state.transactionState() + " " + state.producerEpoch())
                    : Optional.empty();
        });
    }

    private static boolean isBusy(short code) {
        return BUSY.contains(Errors.forCode(code));
    }

    static String result(InitProducerIdResponseData response) {
        return result(response.errorCode(), response.producerEpoch());
    }

    private static String result(short code, short epoch) {
        if (code != Errors.NONE.code()) return Errors.forCode(code).name();
        return epoch == NO_EPOCH ? "NONE" : "epoch " + epoch;
    }
}
