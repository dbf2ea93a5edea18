package io.millrace.sim.workload.txn;

import io.millrace.model.Promise;
import io.millrace.sim.workload.SimKafkaClient;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiMessage;

/// Sends the marker of a finished transaction to a partition again, as a coordinator does that got no response
/// the first time. It must not end the producer's next transaction (T3).
///
/// @param epoch the producer's epoch after the transaction, which the marker contains
record LateTxnMarker(
        SimKafkaClient client, String topic, int partition, long producerId, short epoch, boolean isCommit) {

    private static final int DESCRIBE_PRODUCERS = 0;
    private static final int WRITE_TXN_MARKERS = 2;
    private static final byte TRANSACTION_VERSION = 2;
    private static final int REQUEST_TIMEOUT_MS = 2_000;
    private static final int MAX_DELAY_MS = 2_000;

    /// Sends the marker after a random delay, with the latest coordinator epoch that the partition knows.
    void send() {
        var request = new DescribeProducersRequestData();
        request.topics().add(new TopicRequest().setName(topic).setPartitionIndexes(List.of(partition)));
        this.<DescribeProducersResponseData>sendToLeader(request, DESCRIBE_PRODUCERS)
                .thenAccept(result -> result.flatMap(this::findProducer).ifPresent(known -> {
                    long delayNs = TimeUnit.MILLISECONDS.toNanos(client.random().nextInt(MAX_DELAY_MS));
                    client.loop()
                            .schedule(delayNs, () -> sendToLeader(marker(known.coordinatorEpoch()), WRITE_TXN_MARKERS));
                }));
    }

    private <T extends ApiMessage> Promise<Optional<T>> sendToLeader(ApiMessage request, int version) {
        return client.metadata().topic(topic).flatMap(known -> {
            var leader = known.leaderAddress(partition);
            return leader == null
                    ? Promise.completed(Optional.empty())
                    : client.send(leader, request, version, REQUEST_TIMEOUT_MS);
        });
    }

    private Optional<ProducerState> findProducer(DescribeProducersResponseData response) {
        return response.topics().getFirst().partitions().getFirst().activeProducers().stream()
                .filter(producer -> producer.producerId() == producerId && producer.producerEpoch() == epoch)
                .findFirst();
    }

    private WriteTxnMarkersRequestData marker(int coordinatorEpoch) {
        var position = new WritableTxnMarkerTopic().setName(topic).setPartitionIndexes(List.of(partition));
        return new WriteTxnMarkersRequestData()
                .setMarkers(List.of(new WritableTxnMarker()
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch)
                        .setTransactionResult(isCommit)
                        .setCoordinatorEpoch(coordinatorEpoch)
                        .setTransactionVersion(TRANSACTION_VERSION)
                        .setTopics(List.of(position))));
    }
}
