package io.millrace.broker.txn;

import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.CoordinatorLocation;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import io.millrace.rpc.BrokerClient.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks the coordinator of a transactional id, on any node, whether a partition may append a producer's batch.
/// Sends AddPartitionsToTxn, as Kafka's brokers do (KIP-890).
///
/// Each partition of `__transaction_state` has a channel of its own. A coordinator that cannot commit responds
/// late, and must not delay requests to the others.
final class RemoteTxnCoordinatorClient implements TxnCoordinatorClient {

    private static final int VERSION = 5;
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    private final Function<Shard, BrokerClients> clients;

    /// @param clients returns the clients of a shard's event loop
    RemoteTxnCoordinatorClient(Function<Shard, BrokerClients> clients) {
        this.clients = clients;
    }

    @Override
    public Promise<Errors> verify(Shard caller, VerificationRequest entry) {
        var topic = caller.image().topic(entry.topicId());
        var coordinator =
                CoordinatorLocation.find(caller.image(), TopicNameRules.TRANSACTION_STATE, entry.transactionalId());
        if (topic.isEmpty()) return Promise.completed(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        if (coordinator.isEmpty()) return Promise.completed(Errors.NOT_ENOUGH_REPLICAS);
        return clients.apply(caller)
                .send(
                        coordinator.get().node(),
                        coordinator.get().partition(),
                        ApiKeys.ADD_PARTITIONS_TO_TXN,
                        VERSION,
                        request(entry, topic.get().name()),
                        RESPONSE_TIMEOUT)
                .map(outcome -> switch (outcome) {
                    case Outcome.Response(AddPartitionsToTxnResponseData response) ->
                        toProducerError(errorCode(response), entry.mayAddPartition());
                    case Outcome.Response(var other) -> throw GroupErrorMapping.unexpectedResponse(other);
                    case Outcome.NoResponse _ -> Errors.NOT_ENOUGH_REPLICAS;
                });
    }

    private static AddPartitionsToTxnRequestData request(VerificationRequest entry, String topic) {
        var topics = new AddPartitionsToTxnTopicCollection();
        topics.add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(List.of(entry.partition())));
        var transactions = new AddPartitionsToTxnTransactionCollection();
        transactions.add(new AddPartitionsToTxnTransaction()
                .setTransactionalId(entry.transactionalId())
                .setProducerId(entry.producerId())
                .setProducerEpoch(entry.producerEpoch())
                .setVerifyOnly(!entry.mayAddPartition())
                .setTopics(topics));
        return new AddPartitionsToTxnRequestData().setTransactions(transactions);
    }

    private static Errors errorCode(AddPartitionsToTxnResponseData response) {
        if (response.errorCode() != Errors.NONE.code()) return Errors.forCode(response.errorCode());
        for (var transaction : response.resultsByTransaction()) {
            for (var topic : transaction.topicResults()) {
                for (var partition : topic.resultsByPartition()) return Errors.forCode(partition.partitionErrorCode());
            }
        }
        return Errors.UNKNOWN_SERVER_ERROR;
    }

    /// Translates the coordinator's error to one that a Produce response may have. Producers do not expect
    /// coordinator errors from a partition leader, so retriable ones become `NOT_ENOUGH_REPLICAS`. Only producers
    /// that rely on the leader to add the partition understand `CONCURRENT_TRANSACTIONS`.
    private static Errors toProducerError(Errors code, boolean mayAddPartition) {
        return switch (code) {
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case CONCURRENT_TRANSACTIONS -> mayAddPartition ? code : Errors.NOT_ENOUGH_REPLICAS;
            case NOT_COORDINATOR,
                    COORDINATOR_NOT_AVAILABLE,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    OPERATION_NOT_ATTEMPTED -> Errors.NOT_ENOUGH_REPLICAS;
            default -> code;
        };
    }
}
