package io.millrace.broker.txn;

import io.millrace.coordinator.txn.TransactionMetadata;
import io.millrace.coordinator.txn.TxnCommand.Describe;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.coordinator.txn.TxnResponse.Described;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.IncrementalAnswer;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;

/// DescribeTransactions, version 0: the state of the latest transaction of each transactional id.
public final class DescribeTransactionsHandler
        implements ApiHandler<DescribeTransactionsRequestData, DescribeTransactionsResponseData> {

    private final TxnCommandRouter transactions;
    private final Clock clock;

    public DescribeTransactionsHandler(TxnCommandRouter transactions, Clock clock) {
        this.transactions = transactions;
        this.clock = clock;
    }

    @Override
    public Promise<DescribeTransactionsResponseData> handle(
            RequestContext context, DescribeTransactionsRequestData request) {
        return IncrementalAnswer.of(
                        context,
                        request.transactionalIds(),
                        id -> id,
                        id -> transactions
                                .submit(context.shard(), id, token -> new Describe(token, id))
                                .map(result -> response(context, id, result)),
                        id -> response(context, id, new TxnResponse.Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS)))
                .map(all -> new DescribeTransactionsResponseData().setTransactionStates(all));
    }

    private TransactionState response(RequestContext context, String id, TxnResponse result) {
        return switch (result) {
            case Described(var transaction, long nowMs) -> described(transaction, clock.wallMs() - nowMs);
            case TxnResponse.Refused(var code) ->
                new TransactionState()
                        .setTransactionalId(id)
                        .setErrorCode(GroupErrorMapping.toClientCode(context, code));
            default -> throw GroupErrorMapping.unexpectedResponse(result);
        };
    }

    /// @param wallClockLeadMs by how much the wall clock is ahead of the clock that the transaction's times are
    ///     from
    private static TransactionState described(TransactionMetadata transaction, long wallClockLeadMs) {
        long startedMs = transaction.times().startedMs();
        var producer = transaction.identity().current();
        var response = new TransactionState()
                .setTransactionalId(transaction.id())
                .setTransactionState(transaction.state().kafkaName())
                .setTransactionTimeoutMs(transaction.times().timeoutMs())
                .setTransactionStartTimeMs(startedMs < 0 ? startedMs : startedMs + wallClockLeadMs)
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch());
        for (var partition : transaction.partitions()) {
            var topic = response.topics().find(partition.topic());
            if (topic == null) {
                topic = new TopicData().setTopic(partition.topic());
                response.topics().add(topic);
            }
            topic.partitions().add(partition.partition());
        }
        return response;
    }
}
