package io.millrace.broker.access;

import static io.millrace.broker.access.AccessCheck.forEach;
import static io.millrace.broker.access.AccessCheck.joined;

import io.millrace.broker.admin.DeleteRecordsHandler;
import io.millrace.metadata.image.Topic;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.RequestContext;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;

/// The checks of requests about topics and their partitions. A topic that the client may not use is refused
/// whether it exists or not.
final class TopicChecks {

    static final AccessCheck<ListOffsetsRequestData, ListOffsetsResponseData> LIST_OFFSETS = forEach(
            ListOffsetsRequestData::topics,
            (context, topic) -> context.access().allowsForTopic(Operation.DESCRIBE, topic.name()),
            ListOffsetsResponseData::new,
            (context, response, refused) ->
                    response.setTopics(joined(response.topics(), refused, topic -> refusal(context, topic))));

    static final AccessCheck<DeleteRecordsRequestData, DeleteRecordsResponseData> DELETE_RECORDS = forEach(
            DeleteRecordsRequestData::topics,
            (context, topic) -> context.access().allowsForTopic(Operation.DELETE, topic.name()),
            DeleteRecordsResponseData::new,
            (context, response, refused) -> response.topics()
                    .addAll(DeleteRecordsHandler.refusals(
                            refused, context.countError(Errors.TOPIC_AUTHORIZATION_FAILED))));

    /// Followers of Apache Kafka ask about any topic.
    static final AccessCheck<OffsetForLeaderEpochRequestData, OffsetForLeaderEpochResponseData>
            OFFSET_FOR_LEADER_EPOCH = forEach(
                    OffsetForLeaderEpochRequestData::topics,
                    (context, topic) -> context.access().allowsInCluster(Operation.CLUSTER_ACTION)
                            || context.access().allowsForTopic(Operation.DESCRIBE, topic.topic()),
                    OffsetForLeaderEpochResponseData::new,
                    (context, response, refused) -> {
                        for (var topic : refused)
                            response.topics()
                                    .add(new OffsetForLeaderTopicResult()
                                            .setTopic(topic.topic())
                                            .setPartitions(topic.partitions().stream()
                                                    .map(partition -> new EpochEndOffset()
                                                            .setPartition(partition.partition())
                                                            .setErrorCode(refusedTopic(context)))
                                                    .toList()));
                    });

    /// The handler refuses invalid names.
    static final AccessCheck<DescribeProducersRequestData, DescribeProducersResponseData> DESCRIBE_PRODUCERS = forEach(
            DescribeProducersRequestData::topics,
            (context, topic) -> !AutoTopicCreator.isValidName(topic.name())
                    || context.access().allowsForTopic(Operation.READ, topic.name()),
            DescribeProducersResponseData::new,
            (context, response, refused) -> response.setTopics(joined(
                    response.topics(),
                    refused,
                    topic -> new DescribeProducersResponseData.TopicResponse()
                            .setName(topic.name())
                            .setPartitions(topic.partitionIndexes().stream()
                                    .map(index -> new DescribeProducersResponseData.PartitionResponse()
                                            .setPartitionIndex(index)
                                            .setErrorCode(refusedTopic(context))
                                            .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message()))
                                    .toList()))));

    static final AccessCheck<CreatePartitionsRequestData, CreatePartitionsResponseData> CREATE_PARTITIONS = forEach(
            CreatePartitionsRequestData::topics,
            (context, topic) -> context.access().allowsForTopic(Operation.ALTER, topic.name()),
            CreatePartitionsResponseData::new,
            (context, response, refused) -> response.setResults(joined(
                    response.results(),
                    refused,
                    topic -> new CreatePartitionsTopicResult()
                            .setName(topic.name())
                            .setErrorCode(refusedTopic(context))
                            .setErrorMessage(refusalMessage(context, Operation.ALTER, topic.name())))));

    private TopicChecks() {}

    private static ListOffsetsTopicResponse refusal(RequestContext context, ListOffsetsTopic topic) {
        List<ListOffsetsPartitionResponse> partitions = topic.partitions().stream()
                .map(partition -> new ListOffsetsPartitionResponse()
                        .setPartitionIndex(partition.partitionIndex())
                        .setErrorCode(refusedTopic(context))
                        .setTimestamp(-1)
                        .setOffset(-1))
                .toList();
        return new ListOffsetsTopicResponse().setName(topic.name()).setPartitions(partitions);
    }

    /// Whether the client may do `operation` with a topic that is requested by id or by name. An unknown id is
    /// allowed: the handler answers that there is no such topic.
    static boolean isAllowed(RequestContext context, Operation operation, boolean byId, String name, Uuid id) {
        if (!byId) return context.access().allowsForTopic(operation, name);
        var known = context.image().readableTopic(id).map(Topic::name);
        return known.isEmpty() || context.access().allowsForTopic(operation, known.get());
    }

    /// Names the right that the client lacks.
    static String refusalMessage(RequestContext context, Operation operation, String topic) {
        return context.missingRight(operation, ResourceType.TOPIC, topic).message();
    }

    /// Counts the error, and returns its code.
    static short refusedTopic(RequestContext context) {
        return context.countError(Errors.TOPIC_AUTHORIZATION_FAILED).code();
    }
}
