package io.millrace.client.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Which errors of a partition's leader are retried. Node 1 leads the only partition.
class LeaderRetriesTest {

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final ActiveProducer PRODUCER = new ActiveProducer(PARTITION, 7, 0, 0, 0, 0, 0L);

    /// The errors with which the leader answers its next requests.
    private final Queue<Errors> errors = new ArrayDeque<>();

    private final RequestSender kafka = new RequestSender() {
        @Override
        public int nodeId() {
            return 1;
        }

        @Override
        public <R extends ApiMessage> R send(int node, Call<R> call, Duration limit) {
            return call.responseType().cast(respond(call.api()));
        }
    };

    @Test
    void aLeaderThatHasChangedOrDoesNotKnowThePartitionYetIsAskedAgain() throws Exception {
        errors.addAll(List.of(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.NOT_LEADER_OR_FOLLOWER));
        assertEquals(List.of(), ActiveProducer.of(kafka, List.of(PARTITION)));

        errors.addAll(List.of(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.NOT_LEADER_OR_FOLLOWER));
        HangingTransactions.abort(kafka, PRODUCER);
        assertEquals(0, errors.size());
    }

    @Test
    void aMarkerThatMayHaveBeenAppendedIsNotSentAgain() {
        errors.add(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
        assertThrows(ClientException.class, () -> HangingTransactions.abort(kafka, PRODUCER));
    }

    @Test
    void aBrokenDiskIsReportedAtOnce() {
        errors.add(Errors.KAFKA_STORAGE_ERROR);
        assertThrows(ClientException.class, () -> ActiveProducer.of(kafka, List.of(PARTITION)));
    }

    private ApiMessage respond(ApiKeys api) {
        if (api == ApiKeys.METADATA) return metadata();
        short code = Objects.requireNonNullElse(errors.poll(), Errors.NONE).code();
        if (api == ApiKeys.DESCRIBE_PRODUCERS) {
            var topic = new DescribeProducersResponseData.TopicResponse().setName(PARTITION.topic());
            topic.partitions().add(new DescribeProducersResponseData.PartitionResponse().setErrorCode(code));
            return new DescribeProducersResponseData().setTopics(List.of(topic));
        }
        var topic = new WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult().setName(PARTITION.topic());
        topic.partitions().add(new WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult().setErrorCode(code));
        var marker = new WriteTxnMarkersResponseData.WritableTxnMarkerResult().setTopics(List.of(topic));
        return new WriteTxnMarkersResponseData().setMarkers(List.of(marker));
    }

    private static MetadataResponseData metadata() {
        var topic = new MetadataResponseData.MetadataResponseTopic().setName(PARTITION.topic());
        topic.partitions().add(new MetadataResponseData.MetadataResponsePartition().setLeaderId(1));
        var metadata = new MetadataResponseData();
        metadata.brokers().add(new MetadataResponseData.MetadataResponseBroker().setNodeId(1));
        metadata.topics().add(topic);
        return metadata;
    }
}
