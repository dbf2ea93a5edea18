package io.millrace.broker.txn;

import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.coordinator.txn.TransactionMetadata;
import io.millrace.coordinator.txn.TxnCommand.AddPartitions;
import io.millrace.coordinator.txn.TxnPartition;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.CoordinatorRuntime;
import io.millrace.request.coordinator.GroupErrorMapping;
import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/// AddOffsetsToTxn, versions 0 to 4: lets a transaction commit offsets of a group. Adds the group's partition of
/// `__consumer_offsets` to the transaction, like any other partition.
public final class AddOffsetsToTxnHandler
        implements ApiHandler<AddOffsetsToTxnRequestData, AddOffsetsToTxnResponseData> {

    private static final int FIRST_VERSION_WITH_PRODUCER_FENCED = 2;

    private final TxnCommandRouter transactions;

    public AddOffsetsToTxnHandler(TxnCommandRouter transactions) {
        this.transactions = transactions;
    }

    @Override
    public Promise<AddOffsetsToTxnResponseData> handle(RequestContext context, AddOffsetsToTxnRequestData request) {
        var offsets = context.image().topic(TopicNameRules.CONSUMER_OFFSETS);
        // FindCoordinator creates the topic. The client needs that request anyway before it can commit offsets.
        if (offsets.isEmpty()) return Promise.completed(response(context, Errors.COORDINATOR_NOT_AVAILABLE));
        int count = offsets.get().partitions().size();
        int index = CoordinatorRuntime.partitionOf(request.groupId(), count);
        var partitions = new TreeSet<>(List.of(new TxnPartition(TopicNameRules.CONSUMER_OFFSETS, index)));
        var id = request.transactionalId();
        var producer = new ProducerIdAndEpoch(request.producerId(), request.producerEpoch());
        return transactions
                .addPartitions(
                        context.shard(),
                        id,
                        partitions,
                        token -> new AddPartitions(token, id, producer, partitions, TransactionMetadata.TV_0))
                .map(result -> switch (result) {
                    case TxnResponse.Done _ -> response(context, Errors.NONE);
                    case TxnResponse.Refused(var code) -> response(context, code);
                    default -> throw GroupErrorMapping.unexpectedResponse(result);
                });
    }

    private static AddOffsetsToTxnResponseData response(RequestContext context, Errors code) {
        return new AddOffsetsToTxnResponseData()
                .setErrorCode(TxnErrorMapping.toClientCode(context, code, FIRST_VERSION_WITH_PRODUCER_FENCED));
    }
}
