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
import java.util.List;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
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
                .toList()) producers.addAll(Retries.untilAnswered(kafka, () -> askLeaders(kafka, batch)));
        producers.sort(Comparator.comparing(ActiveProducer::partition, PartitionOffsets.ORDER)
                .thenComparing(producer -> !producer.isInTransaction())
                .thenComparingLong(ActiveProducer::id));
        return producers;
    }

    private static List<ActiveProducer> askLeaders(RequestSender kafka, List<TopicPartition> partitions)
            throws IOException, InterruptedException {
        var producers = new ArrayList<ActiveProducer>();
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
                    var subject = Subject.partition(topic.name(), result.partitionIndex());
                    var code = Errors.forCode(result.errorCode());
                    if (code != Errors.NONE)
                        throw TopicMetadata.refusal(kafka, code, topic.name(), subject, Operation.READ);
                    var partition = new TopicPartition(topic.name(), result.partitionIndex());
                    for (var state : result.activeProducers()) producers.add(fromState(partition, state));
                }
            }
        }
        return producers;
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
