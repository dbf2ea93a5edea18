package io.millrace.broker.admin;

import io.millrace.log.producer.ProducerView;
import io.millrace.model.Promise;
import io.millrace.replica.Partition;
import io.millrace.request.ApiHandler;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.IncrementalAnswer;
import io.millrace.request.PartitionLookup;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.Errors;

/// DescribeProducers, version 0: the producer state of partitions. Every replica responds, not only the leader; an
/// offline partition gets `KAFKA_STORAGE_ERROR`.
public final class DescribeProducersHandler
        implements ApiHandler<DescribeProducersRequestData, DescribeProducersResponseData> {

    private final PartitionLookup lookup;

    public DescribeProducersHandler(PartitionLookup lookup) {
        this.lookup = lookup;
    }

    @Override
    public Promise<DescribeProducersResponseData> handle(RequestContext context, DescribeProducersRequestData request) {
        var partitions = new ArrayList<TopicPartition>();
        for (var topic : request.topics())
            for (int index : topic.partitionIndexes()) partitions.add(new TopicPartition(topic.name(), index));
        return IncrementalAnswer.of(
                        context,
                        partitions,
                        partition -> partition,
                        partition -> describe(context, partition.topic(), partition.partition()),
                        partition -> refused(partition.partition(), context.countError(Errors.NOT_LEADER_OR_FOLLOWER)))
                .map(described -> byTopic(request, described));
    }

    private static DescribeProducersResponseData byTopic(
            DescribeProducersRequestData request, List<PartitionResponse> described) {
        var response = new DescribeProducersResponseData();
        int first = 0;
        for (var topic : request.topics()) {
            int end = first + topic.partitionIndexes().size();
            response.topics()
                    .add(new TopicResponse().setName(topic.name()).setPartitions(described.subList(first, end)));
            first = end;
        }
        return response;
    }

    private Promise<PartitionResponse> describe(RequestContext context, String topic, int index) {
        if (!AutoTopicCreator.isValidName(topic)) {
            return Promise.completed(refused(index, context.countError(Errors.INVALID_TOPIC_EXCEPTION)));
        }
        return lookup.callPartition(
                context,
                topic,
                index,
                (_, partition) -> Promise.completed(describe(context, partition)),
                code -> refused(index, code));
    }

    private static PartitionResponse describe(RequestContext context, Partition partition) {
        int index = partition.id().index();
        if (partition.isOffline()) return refused(index, context.countError(Errors.KAFKA_STORAGE_ERROR));
        return new PartitionResponse()
                .setPartitionIndex(index)
                .setActiveProducers(partition.producers().stream()
                        .map(DescribeProducersHandler::state)
                        .toList());
    }

    private static ProducerState state(ProducerView producer) {
        return new ProducerState()
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.epoch())
                .setLastSequence(producer.lastSequence())
                .setLastTimestamp(producer.lastTimestampMs())
                .setCoordinatorEpoch(producer.coordinatorEpoch())
                .setCurrentTxnStartOffset(producer.txnFirstOffset());
    }

    private static PartitionResponse refused(int index, Errors code) {
        return new PartitionResponse()
                .setPartitionIndex(index)
                .setErrorCode(code.code())
                .setErrorMessage(code.message());
    }
}
