package io.millrace.broker.txn;

import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.coordinator.txn.TransactionMetadata;
import io.millrace.coordinator.txn.TxnCommand.EndTxn;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.coordinator.txn.TxnResponse.ProducerReady;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/// EndTxn, versions 0 to 5: commits or aborts a transaction. From version 5 on the response contains the producer
/// id and epoch for the next transaction.
public final class EndTxnHandler implements ApiHandler<EndTxnRequestData, EndTxnResponseData> {

    private static final int FIRST_VERSION_WITH_PRODUCER_FENCED = 2;
    private static final int FIRST_VERSION_WITH_NEW_EPOCH = 5;

    private final ProducerIdOnDemand transactions;

    public EndTxnHandler(ProducerIdOnDemand transactions) {
        this.transactions = transactions;
    }

    @Override
    public Promise<EndTxnResponseData> handle(RequestContext context, EndTxnRequestData request) {
        var id = request.transactionalId();
        var producer = new ProducerIdAndEpoch(request.producerId(), request.producerEpoch());
        boolean returnsEpoch = context.version() >= FIRST_VERSION_WITH_NEW_EPOCH;
        int version = returnsEpoch ? TransactionMetadata.TV_2 : TransactionMetadata.TV_0;
        return transactions
                .submit(
                        context.shard(),
                        id,
                        (token, newProducerId) ->
                                new EndTxn(token, id, producer, request.committed(), version, newProducerId))
                .map(result -> switch (result) {
                    case ProducerReady(var nextProducer) ->
                        returnsEpoch
                                ? new EndTxnResponseData()
                                        .setProducerId(nextProducer.id())
                                        .setProducerEpoch(nextProducer.epoch())
                                : new EndTxnResponseData();
                    case TxnResponse.Refused(var code) ->
                        new EndTxnResponseData()
                                .setErrorCode(TxnErrorMapping.toClientCode(
                                        context, toEndTxnError(code), FIRST_VERSION_WITH_PRODUCER_FENCED));
                    default -> throw GroupErrorMapping.unexpectedResponse(result);
                });
    }

    /// Kafka refuses to commit an aborted transaction with the same code as to abort a committed one.
    private static Errors toEndTxnError(Errors code) {
        return code == Errors.TRANSACTION_ABORTABLE ? Errors.INVALID_TXN_STATE : code;
    }
}
