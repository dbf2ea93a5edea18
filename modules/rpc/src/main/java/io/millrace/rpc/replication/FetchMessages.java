package io.millrace.rpc.replication;

import io.millrace.model.PartitionId;
import io.millrace.rpc.KafkaFrames;
import io.millrace.rpc.replication.RemoteLeaderEndpoint.Follower;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Builds and parses Kafka Fetch requests and responses (version 18) for a follower.
final class FetchMessages {

    static final short VERSION = 18;

    private static final ByteBuffer NO_RECORDS = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private FetchMessages() {}

    /// A request to which the leader responds as soon as there is any record.
    static FetchRequestData newRequest(
            Follower follower, Collection<FetchPosition> positions, List<PartitionId> removed) {
        return new FetchRequestData()
                .setReplicaState(
                        new ReplicaState().setReplicaId(follower.nodeId()).setReplicaEpoch(follower.epoch()))
                .setMinBytes(1)
                .setTopics(topics(positions))
                .setForgottenTopicsData(forgottenTopics(removed));
    }

    /// The encoded request, including the size field.
    static ByteBuffer encodeRequest(FetchRequestData request) {
        return KafkaFrames.encodeRequest(ApiKeys.FETCH, VERSION, request);
    }

    /// Decodes a response without its size field. Its records are views of the frame.
    static FetchResponseData decodeResponse(ByteBuffer frame) {
        return (FetchResponseData) KafkaFrames.decodeResponse(ApiKeys.FETCH, VERSION, frame);
    }

    static List<FetchedPartition> partitionsOf(FetchResponseData response) {
        var all = new ArrayList<FetchedPartition>();
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) all.add(fetchedPartition(topic.topicId(), partition));
        }
        return all;
    }

    private static FetchedPartition fetchedPartition(Uuid topic, PartitionData partition) {
        return new FetchedPartition(
                new PartitionId(topic, partition.partitionIndex()),
                Errors.forCode(partition.errorCode()),
                partition.highWatermark(),
                partition.logStartOffset(),
                partition.divergingEpoch().epoch(),
                partition.divergingEpoch().endOffset(),
                partition.records() instanceof MemoryRecords records ? records.buffer() : NO_RECORDS,
                ProducerSnapshotField.read(partition),
                PurgePointField.read(partition),
                SegmentAgeField.read(partition));
    }

    private static List<FetchTopic> topics(Collection<FetchPosition> positions) {
        Map<Uuid, FetchTopic> topics = new LinkedHashMap<>();
        for (var each : positions) {
            topics.computeIfAbsent(each.partition().topicId(), id -> new FetchTopic().setTopicId(id))
                    .partitions()
                    .add(new FetchPartition()
                            .setPartition(each.partition().index())
                            .setCurrentLeaderEpoch(each.leaderEpoch())
                            .setFetchOffset(each.offset())
                            .setLastFetchedEpoch(each.lastEpoch())
                            .setLogStartOffset(each.logStartOffset())
                            .setPartitionMaxBytes(each.maxBytes()));
        }
        return new ArrayList<>(topics.values());
    }

    private static List<ForgottenTopic> forgottenTopics(List<PartitionId> removed) {
        Map<Uuid, ForgottenTopic> topics = new LinkedHashMap<>();
        for (var each : removed) {
            topics.computeIfAbsent(each.topicId(), id -> new ForgottenTopic().setTopicId(id))
                    .partitions()
                    .add(each.index());
        }
        return new ArrayList<>(topics.values());
    }
}
