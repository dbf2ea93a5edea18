package io.millrace.broker.access;

import static io.millrace.broker.access.AccessCheck.forEach;
import static io.millrace.broker.access.AccessCheck.joined;

import io.millrace.model.access.Operation;
import io.millrace.request.RequestContext;
import io.millrace.wire.KeyedLists;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartitionCollection;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// The checks of requests that change committed offsets. They need a right for the group, and the right to read
/// each topic.
final class OffsetChecks {

    private static final int FIRST_COMMIT_VERSION_WITH_TOPIC_IDS = 10;
    private static final int FIRST_TXN_VERSION_WITH_TOPIC_IDS = 6;

    static final AccessCheck<OffsetCommitRequestData, OffsetCommitResponseData> OFFSET_COMMIT =
            GroupChecks.<OffsetCommitRequestData, OffsetCommitResponseData>ofMember(OffsetCommitRequestData::groupId)
                    .then(forEach(
                            OffsetCommitRequestData::topics,
                            (context, topic) -> TopicChecks.isAllowed(
                                    context,
                                    Operation.READ,
                                    context.version() >= FIRST_COMMIT_VERSION_WITH_TOPIC_IDS,
                                    topic.name(),
                                    topic.topicId()),
                            OffsetCommitResponseData::new,
                            (context, response, refused) -> response.setTopics(joined(
                                    response.topics(),
                                    refused,
                                    topic -> new OffsetCommitResponseTopic()
                                            .setName(topic.name())
                                            .setTopicId(topic.topicId())
                                            .setPartitions(topic.partitions().stream()
                                                    .map(partition -> new OffsetCommitResponsePartition()
                                                            .setPartitionIndex(partition.partitionIndex())
                                                            .setErrorCode(TopicChecks.refusedTopic(context)))
                                                    .toList())))));

    static final AccessCheck<TxnOffsetCommitRequestData, TxnOffsetCommitResponseData> TXN_OFFSET_COMMIT =
            AccessCheck.<TxnOffsetCommitRequestData, TxnOffsetCommitResponseData>requires((context, request) ->
                            TransactionChecks.checkOffsets(context, request.transactionalId(), request.groupId()))
                    .then(forEach(
                            TxnOffsetCommitRequestData::topics,
                            (context, topic) -> TopicChecks.isAllowed(
                                    context,
                                    Operation.READ,
                                    context.version() >= FIRST_TXN_VERSION_WITH_TOPIC_IDS,
                                    topic.name(),
                                    topic.topicId()),
                            TxnOffsetCommitResponseData::new,
                            (context, response, refused) -> response.setTopics(joined(
                                    response.topics(),
                                    refused,
                                    topic -> new TxnOffsetCommitResponseTopic()
                                            .setName(topic.name())
                                            .setTopicId(topic.topicId())
                                            .setPartitions(topic.partitions().stream()
                                                    .map(partition -> new TxnOffsetCommitResponsePartition()
                                                            .setPartitionIndex(partition.partitionIndex())
                                                            .setErrorCode(TopicChecks.refusedTopic(context)))
                                                    .toList())))));

    static final AccessCheck<OffsetDeleteRequestData, OffsetDeleteResponseData> OFFSET_DELETE =
            AccessCheck.<OffsetDeleteRequestData, OffsetDeleteResponseData>requires(OffsetChecks::checkDeletion)
                    .then(forEach(
                            OffsetDeleteRequestData::topics,
                            (context, topic) -> context.access().allowsForTopic(Operation.READ, topic.name()),
                            OffsetDeleteResponseData::new,
                            (context, response, refused) -> {
                                // the whole group was refused
                                if (response.errorCode() != Errors.NONE.code()) return;
                                for (var topic : refused) {
                                    var partitions = topic.partitions().stream()
                                            .map(partition -> new OffsetDeleteResponsePartition()
                                                    .setPartitionIndex(partition.partitionIndex())
                                                    .setErrorCode(TopicChecks.refusedTopic(context)))
                                            .toList();
                                    response.topics()
                                            .add(new OffsetDeleteResponseTopic()
                                                    .setName(topic.name())
                                                    .setPartitions(KeyedLists.of(
                                                            partitions, OffsetDeleteResponsePartitionCollection::new)));
                                }
                            }));

    private OffsetChecks() {}

    private static Errors checkDeletion(RequestContext context, OffsetDeleteRequestData request) {
        return AccessCheck.errorUnless(
                context.access().allowsForGroup(Operation.DELETE, request.groupId()),
                Errors.GROUP_AUTHORIZATION_FAILED);
    }
}
