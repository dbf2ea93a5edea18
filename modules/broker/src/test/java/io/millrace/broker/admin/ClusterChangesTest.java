package io.millrace.broker.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.MemoryLog;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.TestRequests;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitionsCollection;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKeyCollection;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Administrative changes to a cluster of node 7 alone, decided by the real controller logic.
class ClusterChangesTest {

    private static final byte PREFERRED = 0;
    private static final byte UNCLEAN = 1;

    private Quorum quorum;
    private Shard shard;
    private MetadataBarrier barrier;

    @BeforeEach
    void begin() throws IOException {
        quorum = MemoryLog.quorum();
        shard = TestRequests.shard(quorum.image());
        var shards = new Shards(List.of(shard));
        barrier = new MetadataBarrier(quorum, shards);
        var topicCreator = new AutoTopicCreator(quorum, shards, TestRequests.configs(Map.of()), Uuid::randomUuid);
        var _ = topicCreator.createAllowed(
                TestRequests.of(1, shard), Set.of("orders")); // completes when the loop has applied the image
        shard.applyImage(quorum.image());
    }

    private ElectLeadersResponseData elect(int version, byte kind, ElectLeadersRequestData request) {
        var handler = new ElectLeadersHandler(quorum, barrier);
        return responseAfterUpdate(
                handler.handle(TestRequests.of(version, shard), request.setElectionType(kind)), version);
    }

    /// The response is sent when the loop has applied the image with the change.
    private <A extends ApiMessage> A responseAfterUpdate(Promise<A> response, int version) {
        shard.applyImage(quorum.image());
        return TestRequests.encoded(response, version);
    }

    private static ElectLeadersRequestData of(String topic, Integer... partitions) {
        var topics = new TopicPartitionsCollection();
        topics.add(new TopicPartitions().setTopic(topic).setPartitions(List.of(partitions)));
        return new ElectLeadersRequestData().setTopicPartitions(topics);
    }

    @Test
    void everyPartitionGetsTheSameErrorCodeAsInKafka() {
        for (int version = 0; version <= 2; version++) {
            var response = elect(version, PREFERRED, of("orders", 0, 99));
            assertEquals(Errors.NONE.code(), response.errorCode());
            var partitions = response.replicaElectionResults().getFirst().partitionResult();
            assertEquals(Errors.ELECTION_NOT_NEEDED.code(), partitions.get(0).errorCode());
            assertEquals(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION.code(), partitions.get(1).errorCode());
        }
    }

    /// As in Kafka, each topic has an entry, with the partitions that needed an election.
    @Test
    void aRequestForAllPartitionsNamesEachTopic() {
        for (byte kind : new byte[] {PREFERRED, UNCLEAN}) {
            var all = elect(2, kind, new ElectLeadersRequestData().setTopicPartitions(null));
            assertEquals(Errors.NONE.code(), all.errorCode());
            assertEquals(1, all.replicaElectionResults().size());
            var orders = all.replicaElectionResults().getFirst();
            assertEquals("orders", orders.topic());
            assertEquals(List.of(), orders.partitionResult());
        }
    }

    @Test
    void uncleanElectionsConcernPartitionsWithoutLeader() {
        var named = elect(2, UNCLEAN, of("orders", 0)).replicaElectionResults().getFirst();
        assertEquals(
                Errors.ELECTION_NOT_NEEDED.code(),
                named.partitionResult().getFirst().errorCode());
        assertEquals(
                Errors.INVALID_REQUEST.code(),
                elect(2, (byte) 7, of("orders", 0)).errorCode());
    }

    /// Up to version 1 the response has a result per feature, but only if there is no error.
    @Test
    void allFeaturesAreUpdatedOrNone() {
        var handler = new UpdateFeaturesHandler(quorum, barrier);
        for (int version = 0; version <= 2; version++) {
            var current = responseAfterUpdate(
                    handler.handle(TestRequests.of(version, shard), features("group.version", 1)), version);
            assertEquals(Errors.NONE.code(), current.errorCode());
            assertEquals(version < 2 ? 1 : 0, current.results().size());
            var unknown =
                    responseAfterUpdate(handler.handle(TestRequests.of(version, shard), features("nope", 1)), version);
            assertEquals(Errors.INVALID_UPDATE_VERSION.code(), unknown.errorCode());
            assertEquals(0, unknown.results().size());
        }
    }

    private static UpdateFeaturesRequestData features(String name, int level) {
        var updates = new FeatureUpdateKeyCollection();
        updates.add(new FeatureUpdateKey().setFeature(name).setMaxVersionLevel((short) level));
        return new UpdateFeaturesRequestData().setFeatureUpdates(updates);
    }

    @Test
    void aReassignmentIsRefusedPerPartition() {
        var partitions = List.of(
                new ReassignablePartition().setPartitionIndex(0).setReplicas(List.of(7, 8)),
                new ReassignablePartition().setPartitionIndex(99).setReplicas(null));
        var request = new AlterPartitionReassignmentsRequestData()
                .setTopics(List.of(new ReassignableTopic().setName("orders").setPartitions(partitions)));
        for (int version = 0; version <= 1; version++) {
            var handler = new AlterPartitionReassignmentsHandler(quorum, barrier);
            var response = responseAfterUpdate(handler.handle(TestRequests.of(version, shard), request), version);
            assertEquals(Errors.NONE.code(), response.errorCode());
            assertEquals(
                    List.of(Errors.INVALID_REPLICA_ASSIGNMENT.code(), Errors.UNKNOWN_TOPIC_OR_PARTITION.code()),
                    response.responses().getFirst().partitions().stream()
                            .map(partition -> partition.errorCode())
                            .toList());
        }
    }

    @Test
    void aRunningNodeIsNotUnregistered() {
        var handler = new UnregisterBrokerHandler(quorum, barrier);
        var up = responseAfterUpdate(
                handler.handle(TestRequests.of(0, shard), new UnregisterBrokerRequestData().setBrokerId(7)), 0);
        assertEquals(Errors.INVALID_REQUEST.code(), up.errorCode());
        assertFalse(String.valueOf(up.errorMessage()).isEmpty());
        var nobody = responseAfterUpdate(
                handler.handle(TestRequests.of(0, shard), new UnregisterBrokerRequestData().setBrokerId(9)), 0);
        assertEquals(Errors.BROKER_ID_NOT_REGISTERED.code(), nobody.errorCode());
    }
}
