package io.millrace.broker.txn;

import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.coordinator.txn.TxnCommand.InitProducerId;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.coordinator.txn.TxnResponse.ProducerReady;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.ProducerIdAllocator;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import java.util.List;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/// InitProducerId, versions 0 to 5: assigns a producer id and epoch. An idempotent producer gets a new id each
/// time. A transactional producer gets the id of its transactional id, with a new epoch that fences earlier
/// producers.
public final class InitProducerIdHandler implements ApiHandler<InitProducerIdRequestData, InitProducerIdResponseData> {

    private static final int FIRST_VERSION_WITH_PRODUCER_FENCED = 4;

    private final List<ProducerIdAllocator> allocators;
    private final ProducerIdOnDemand transactions;

    /// @param allocators indexed by event loop
    public InitProducerIdHandler(List<ProducerIdAllocator> allocators, ProducerIdOnDemand transactions) {
        this.allocators = allocators;
        this.transactions = transactions;
    }

    @Override
    public Promise<InitProducerIdResponseData> handle(RequestContext context, InitProducerIdRequestData request) {
        if ((request.producerId() == -1) != (request.producerEpoch() == -1)) {
            return Promise.completed(refused(context, Errors.INVALID_REQUEST));
        }
        var id = request.transactionalId();
        if (id == null) return idempotent(context);
        return id.isEmpty()
                ? Promise.completed(refused(context, Errors.INVALID_REQUEST))
                : transactional(context, id, request);
    }

    private Promise<InitProducerIdResponseData> idempotent(RequestContext context) {
        return allocators.get(context.connection().loop().index()).allocate().map(id -> switch (id) {
            case ProducerIdAllocator.Allocation.Id(long producerId) ->
                new InitProducerIdResponseData().setProducerId(producerId).setProducerEpoch((short) 0);
            case ProducerIdAllocator.Allocation.Refused(var code) -> refused(context, code);
        });
    }

    private Promise<InitProducerIdResponseData> transactional(
            RequestContext context, String id, InitProducerIdRequestData request) {
        var expectedProducer = new ProducerIdAndEpoch(request.producerId(), request.producerEpoch());
        int timeoutMs = request.transactionTimeoutMs();
        return transactions
                .submit(
                        context.shard(),
                        id,
                        (token, newProducerId) ->
                                new InitProducerId(token, id, timeoutMs, expectedProducer, newProducerId))
                .map(result -> switch (result) {
                    case ProducerReady(var producer) ->
                        new InitProducerIdResponseData()
                                .setProducerId(producer.id())
                                .setProducerEpoch(producer.epoch());
                    case TxnResponse.Refused(var code) -> refused(context, code);
                    default -> throw GroupErrorMapping.unexpectedResponse(result);
                });
    }

    private static InitProducerIdResponseData refused(RequestContext context, Errors code) {
        return new InitProducerIdResponseData()
                .setErrorCode(TxnErrorMapping.toClientCode(context, code, FIRST_VERSION_WITH_PRODUCER_FENCED))
                .setProducerId(-1)
                .setProducerEpoch((short) -1);
    }
}
