package io.millrace.client.txn;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.client.Subject;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// An idempotent or transactional producer, as the leader of one partition knows it.
///
/// @param coordinatorEpoch of its last transaction marker; negative if there was none
/// @param openFrom         the first offset of its open transaction; null if it has none. `read_committed`
///     consumers cannot read past that offset.
public record ActiveProducer(
        TopicPartition partition,
        long id,
        int epoch,
        int lastSequence,
        long lastWriteMs,
        int coordinatorEpoch,
        @Nullable Long openFrom) {

    private static final int MAX_PARTITIONS_PER_REQUEST = 500;

    /// The producers of these partitions, sorted by partition. Within a partition, producers with an open
    /// transaction come first. Waits while leaders change.
    public static List<ActiveProducer> of(RequestSender kafka, List<TopicPartition> partitions)
            throws IOException, InterruptedException {
        var producers = new ArrayList<ActiveProducer>();
        for (var batch : partitions.stream()
                .gather(Gatherers.windowFixed(MAX_PARTITIONS_PER_REQUEST))
                .toList()) {
            for (var answer :
                    Retries.untilAnswered(kafka, () -> askLeaders(kafka, batch)).entrySet())
                producers.addAll(fromAnswer(kafka, answer.getKey(), answer.getValue()));
        }
        producers.sort(Comparator.comparing(ActiveProducer::partition, PartitionOffsets.ORDER)
                .thenComparing(producer -> !producer.isInTransaction())
                .thenComparingLong(ActiveProducer::id));
        return producers;
    }

    /// Fails if a leader has changed. Other errors are in the answers, since a retry would not end them.
    private static Map<TopicPartition, PartitionResponse> askLeaders(
            RequestSender kafka, List<TopicPartition> partitions) throws IOException, InterruptedException {
        var answers = new LinkedHashMap<TopicPartition, PartitionResponse>();
        for (var led : PartitionLeaders.requireLeaders(kafka, partitions).entrySet()) {
            var request = new DescribeProducersRequestData();
            PartitionOffsets.byTopic(led.getValue())
                    .forEach((topic, numbers) -> request.topics()
                            .add(new DescribeProducersRequestData.TopicRequest()
                                    .setName(topic)
                                    .setPartitionIndexes(List.copyOf(numbers))));
            for (var topic :
                    kafka.send(led.getKey(), Call.of(request), kafka.timeout()).topics()) {
                for (var result : topic.partitions()) {
                    var partition = new TopicPartition(topic.name(), result.partitionIndex());
                    PartitionLeaders.checkLeadership(Errors.forCode(result.errorCode()), partition);
                    answers.put(partition, result);
                }
            }
        }
        return answers;
    }

    private static List<ActiveProducer> fromAnswer(
            RequestSender kafka, TopicPartition partition, PartitionResponse answer)
            throws IOException, InterruptedException {
        var code = Errors.forCode(answer.errorCode());
        var subject = Subject.partition(partition.topic(), partition.partition());
        if (code != Errors.NONE) throw TopicMetadata.refusal(kafka, code, partition.topic(), subject, Operation.READ);
        return answer.activeProducers().stream()
                .map(state -> fromState(partition, state))
                .toList();
    }

    private static ActiveProducer fromState(
            TopicPartition partition, DescribeProducersResponseData.ProducerState state) {
        return new ActiveProducer(
                partition,
                state.producerId(),
                state.producerEpoch(),
                state.lastSequence(),
                state.lastTimestamp(),
                state.coordinatorEpoch(),
                state.currentTxnStartOffset() < 0 ? null : state.currentTxnStartOffset());
    }

    /// Whether it has an open transaction in the partition.
    public boolean isInTransaction() {
        return openFrom != null;
    }
}
