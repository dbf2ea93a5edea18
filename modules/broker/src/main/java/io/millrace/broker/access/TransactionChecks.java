package io.millrace.broker.access;

import static io.millrace.broker.access.AccessCheck.errorUnless;
import static io.millrace.broker.access.AccessCheck.forEach;
import static io.millrace.broker.access.AccessCheck.hides;
import static io.millrace.broker.access.AccessCheck.joined;
import static io.millrace.broker.access.AccessCheck.requires;

import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.wire.KeyedLists;
import java.util.ArrayList;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResultCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The checks of requests about producers and transactions.
final class TransactionChecks {

    private static final int FIRST_VERSION_OF_BROKERS = 4;

    /// A producer without transactions must be allowed to write to some topic.
    static final AccessCheck<InitProducerIdRequestData, InitProducerIdResponseData> INIT_PRODUCER_ID =
            requires((context, request) -> {
                if (request.transactionalId() != null) return checkId(context, request.transactionalId());
                boolean isAllowed = context.access().allowsInCluster(Operation.IDEMPOTENT_WRITE)
                        || context.access().allowsForAny(Operation.WRITE, ResourceType.TOPIC);
                return errorUnless(isAllowed, Errors.CLUSTER_AUTHORIZATION_FAILED);
            });

    static final AccessCheck<AddOffsetsToTxnRequestData, AddOffsetsToTxnResponseData> ADD_OFFSETS_TO_TXN =
            requires((context, request) -> checkOffsets(context, request.transactionalId(), request.groupId()));

    static final AccessCheck<EndTxnRequestData, EndTxnResponseData> END_TXN =
            requires((context, request) -> checkId(context, request.transactionalId()));

    /// Sent by brokers of Apache Kafka, and by administrators to end a hanging transaction.
    static final AccessCheck<WriteTxnMarkersRequestData, WriteTxnMarkersResponseData> WRITE_TXN_MARKERS =
            requires((context, _) -> errorUnless(
                    context.access().allowsInCluster(Operation.ALTER)
                            || context.access().allowsInCluster(Operation.CLUSTER_ACTION),
                    Errors.CLUSTER_AUTHORIZATION_FAILED));

    /// Without the topics that the client may not describe.
    static final AccessCheck<DescribeTransactionsRequestData, DescribeTransactionsResponseData> DESCRIBE_TRANSACTIONS =
            AccessCheck.<DescribeTransactionsRequestData, DescribeTransactionsResponseData>hides((context, response) ->
                            response.transactionStates()
                                    .forEach(transaction -> transaction
                                            .topics()
                                            .removeIf(topic -> !context.access()
                                                    .allowsForTopic(Operation.DESCRIBE, topic.topic()))))
                    .then(forEach(
                            DescribeTransactionsRequestData::transactionalIds,
                            TransactionChecks::mayDescribe,
                            DescribeTransactionsResponseData::new,
                            (context, response, refused) -> response.setTransactionStates(joined(
                                    response.transactionStates(),
                                    refused,
                                    id -> new DescribeTransactionsResponseData.TransactionState()
                                            .setTransactionalId(id)
                                            .setErrorCode(
                                                    context.countError(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
                                                            .code())))));

    static final AccessCheck<ListTransactionsRequestData, ListTransactionsResponseData> LIST_TRANSACTIONS =
            hides((context, response) -> response.setTransactionStates(response.transactionStates().stream()
                    .filter(transaction -> mayDescribe(context, transaction.transactionalId()))
                    .toList()));

    private TransactionChecks() {}

    /// AddPartitionsToTxn: brokers of Apache Kafka send the newer versions. All partitions are added, or none.
    static Promise<AddPartitionsToTxnResponseData> addPartitions(
            RequestContext context,
            AddPartitionsToTxnRequestData request,
            ApiHandler<AddPartitionsToTxnRequestData, AddPartitionsToTxnResponseData> handler) {
        if (context.version() >= FIRST_VERSION_OF_BROKERS)
            return context.access().allowsInCluster(Operation.CLUSTER_ACTION)
                    ? handler.handle(context, request)
                    : AccessCheck.refuse(context, Errors.CLUSTER_AUTHORIZATION_FAILED);
        var code = checkId(context, request.v3AndBelowTransactionalId());
        var topics = request.v3AndBelowTopics();
        if (code == Errors.NONE && topics.stream().allMatch(topic -> mayWrite(context, topic)))
            return handler.handle(context, request);
        var results = new AddPartitionsToTxnTopicResultCollection(KeyedLists.capacityFor(topics.size()));
        for (var topic : topics) results.add(notAdded(context, topic, code));
        return Promise.completed(new AddPartitionsToTxnResponseData().setResultsByTopicV3AndBelow(results));
    }

    private static boolean mayWrite(RequestContext context, AddPartitionsToTxnTopic topic) {
        return !TopicNameRules.isInternal(topic.name())
                && context.access().allowsForTopic(Operation.WRITE, topic.name());
    }

    /// @param codeOfId why the transactional id is refused, or NONE
    private static AddPartitionsToTxnTopicResult notAdded(
            RequestContext context, AddPartitionsToTxnTopic topic, Errors codeOfId) {
        var existing = context.image().topic(topic.name());
        var refusal = codeOfId == Errors.NONE
                ? errorUnless(mayWrite(context, topic), Errors.TOPIC_AUTHORIZATION_FAILED)
                : codeOfId;
        var partitions = new ArrayList<AddPartitionsToTxnPartitionResult>();
        for (int index : topic.partitions()) {
            boolean exists = existing.flatMap(found -> found.partition(index)).isPresent();
            var code = exists ? Errors.OPERATION_NOT_ATTEMPTED : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            partitions.add(new AddPartitionsToTxnPartitionResult()
                    .setPartitionIndex(index)
                    .setPartitionErrorCode(context.countError(refusal == Errors.NONE ? code : refusal)
                            .code()));
        }
        return new AddPartitionsToTxnTopicResult()
                .setName(topic.name())
                .setResultsByPartition(KeyedLists.of(partitions, AddPartitionsToTxnPartitionResultCollection::new));
    }

    private static Errors checkId(RequestContext context, String id) {
        return errorUnless(
                context.access().allowsForTransactionalId(Operation.WRITE, id),
                Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }

    /// Whether a transaction may commit offsets of a group.
    static Errors checkOffsets(RequestContext context, String id, String group) {
        var code = checkId(context, id);
        if (code != Errors.NONE) return code;
        return errorUnless(context.access().allowsForGroup(Operation.READ, group), Errors.GROUP_AUTHORIZATION_FAILED);
    }

    static boolean mayDescribe(RequestContext context, String id) {
        return context.access().allowsForTransactionalId(Operation.DESCRIBE, id);
    }
}
