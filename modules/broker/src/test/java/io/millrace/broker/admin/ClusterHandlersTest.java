package io.millrace.broker.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.Promise;
import io.millrace.quorum.QuorumView;
import io.millrace.quorum.QuorumView.Member;
import io.millrace.replica.Shards;
import io.millrace.request.ApiHandler;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.ImmediateLoop;
import io.millrace.request.MemoryLog;
import io.millrace.request.TestRequests;
import io.millrace.request.ThreeNodeImage;
import io.millrace.request.coordinator.FindCoordinatorHandler;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.junit.jupiter.api.Test;

/// How the handlers describe a cluster of [three nodes][ThreeNodeImage].
class ClusterHandlersTest {

    private static final FileTaskRunner THREADS = new FileTaskRunner(Runnable::run);

    private static <Q extends ApiMessage, A extends ApiMessage> A send(
            ApiHandler<Q, A> handler, int version, Q request, ClusterImage image) {
        return TestRequests.encoded(
                handler.handle(TestRequests.of(version, TestRequests.shard(image)), request), version);
    }

    @Test
    void metadataHasLiveBrokersAndOfflineReplicas() throws IOException {
        var image = ThreeNodeImage.withOrders();
        var shards = new Shards(List.of(TestRequests.shard(image)));
        var metadata = new MetadataHandler(
                new AutoTopicCreator(MemoryLog.quorum(), shards, TestRequests.configs(Map.of()), Uuid::randomUuid));
        var response = send(metadata, 12, new MetadataRequestData().setTopics(null), image);

        assertEquals(
                List.of(7, 8),
                response.brokers().stream().map(node -> node.nodeId()).toList());
        assertEquals("node-8.example.org", response.brokers().find(8).host(), "no client gets the address for nodes");
        assertEquals(8, response.controllerId(), "node 7 will be gone soon");
        var partitions = response.topics().find("orders").partitions();
        assertEquals(8, partitions.get(0).leaderId());
        assertEquals(List.of(9), partitions.get(0).offlineReplicas());
        assertEquals(Errors.LEADER_NOT_AVAILABLE.code(), partitions.get(1).errorCode());
        assertEquals(-1, partitions.get(1).leaderId());
    }

    @Test
    void aLeaderWithoutTheClientsListenerIsNotReturned() throws IOException {
        var inside = List.of(new Endpoint("INSIDE", "10.0.0.8", 9094, "PLAINTEXT"));
        var image = ThreeNodeImage.withOrders(
                new NodeRegistered(new Node(8, new Uuid(8, 8), new Uuid(0, 8), "", inside, NodeState.ACTIVE)));
        var shards = new Shards(List.of(TestRequests.shard(image)));
        var metadata = new MetadataHandler(
                new AutoTopicCreator(MemoryLog.quorum(), shards, TestRequests.configs(Map.of()), Uuid::randomUuid));
        for (int version = 0; version <= 13; version++) {
            var topic = send(
                            metadata,
                            version,
                            new MetadataRequestData().setTopics(version == 0 ? List.of() : null),
                            image)
                    .topics()
                    .iterator()
                    .next();
            var code = version < 6 ? Errors.LEADER_NOT_AVAILABLE : Errors.LISTENER_NOT_FOUND;
            assertEquals(code.code(), topic.partitions().getFirst().errorCode(), "version " + version);
            assertEquals(-1, topic.partitions().getFirst().leaderId());
        }
    }

    @Test
    void partitionsWithoutLeaderHaveEligibleLeaderReplicas() {
        var request = new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(10);
        var response = send(new DescribeTopicPartitionsHandler(100), 0, request, ThreeNodeImage.withOrders());
        var waits = response.topics().find("orders").partitions().get(1);
        assertEquals(-1, waits.leaderId());
        assertEquals(List.of(9), waits.eligibleLeaderReplicas());
        assertEquals(List.of(9), waits.offlineReplicas());
    }

    /// The limit is `max.request.partition.size.limit`.
    @Test
    void aPageHasNoMorePartitionsThanTheServerAllows() {
        var request = new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(10);
        var response = send(new DescribeTopicPartitionsHandler(1), 0, request, ThreeNodeImage.withOrders());
        assertEquals(1, response.topics().find("orders").partitions().size());
        assertEquals("orders", response.nextCursor().topicName());
        assertEquals(1, response.nextCursor().partitionIndex());
    }

    @Test
    void aCursorBehindTheLastPartitionContinuesWithTheNextTopic() {
        for (int index : List.of(2, Integer.MAX_VALUE)) {
            var request = new DescribeTopicPartitionsRequestData()
                    .setResponsePartitionLimit(10)
                    .setTopics(List.of(new TopicRequest().setName("orders"), new TopicRequest().setName("parcels")))
                    .setCursor(new Cursor().setTopicName("orders").setPartitionIndex(index));
            var response = send(new DescribeTopicPartitionsHandler(100), 0, request, ThreeNodeImage.withOrders());
            assertNull(response.nextCursor());
            assertEquals(List.of(), response.topics().find("orders").partitions());
            assertNotNull(response.topics().find("parcels"));
        }
    }

    @Test
    void fencedBrokersAreReturnedOnRequest() {
        var handler = new DescribeClusterHandler();
        var image = ThreeNodeImage.with();
        var live = send(handler, 2, new DescribeClusterRequestData(), image);
        assertEquals(2, live.brokers().size());
        assertEquals(8, live.controllerId());
        var all = send(handler, 2, new DescribeClusterRequestData().setIncludeFencedBrokers(true), image)
                .brokers();
        assertEquals(3, all.size());
        assertTrue(all.find(9).isFenced());
        assertFalse(all.find(7).isFenced());
    }

    @Test
    void theQuorumIsDescribedAsATopic() {
        var view = new QuorumView(
                8,
                5,
                100,
                List.of(new Member(7, 100, 40), new Member(8, 100, 0)),
                List.of(new Member(9, -1, Long.MAX_VALUE)));
        var handler = new DescribeQuorumHandler(_ -> Promise.completed(view), ImmediateLoop.CLOCK, THREADS);
        for (int version = 0; version <= 2; version++) {
            var response = send(handler, version, aboutMetadata(), ThreeNodeImage.with());
            var partition = response.topics().getFirst().partitions().getFirst();
            assertEquals(8, partition.leaderId());
            assertEquals(5, partition.leaderEpoch());
            assertEquals(100, partition.highWatermark());
            assertEquals(
                    List.of(7, 8),
                    partition.currentVoters().stream()
                            .map(replica -> replica.replicaId())
                            .toList());
            assertEquals(-1, partition.observers().getFirst().lastFetchTimestamp());
            assertEquals(version < 2 ? 0 : 3, response.nodes().size());
        }
        var voter = send(handler, 2, aboutMetadata(), ThreeNodeImage.with())
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .currentVoters()
                .getFirst();
        assertEquals(new Uuid(0, 7), voter.replicaDirectoryId());
        assertEquals(ImmediateLoop.CLOCK.wallMs() - 40, voter.lastFetchTimestamp());
    }

    @Test
    void aQuorumWithoutLeaderReturnsARetriableError() {
        var handler = new DescribeQuorumHandler(_ -> Promise.completed(QuorumView.NONE), ImmediateLoop.CLOCK, THREADS);
        var response = send(handler, 2, aboutMetadata(), ThreeNodeImage.with());
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER.code(), response.errorCode());
        var other = DescribeQuorumRequest.singletonRequest(new TopicPartition("orders", 0));
        var refused = send(handler, 2, other, ThreeNodeImage.with()).topics().getFirst();
        assertEquals(
                Errors.UNKNOWN_TOPIC_OR_PARTITION.code(),
                refused.partitions().getFirst().errorCode());
    }

    /// Clients retry after this error.
    @Test
    void aGroupWhosePartitionHasNoLeaderHasNoCoordinator() throws IOException {
        var id = new Uuid(5, 6);
        var image = ThreeNodeImage.with(
                new TopicCreated(id, "__consumer_offsets"),
                new PartitionCreated(id, 0, new PartitionState(List.of(9), List.of(), List.of(9), -1, 1, 1)));
        var shards = new Shards(List.of(TestRequests.shard(image)));
        var find = new FindCoordinatorHandler(
                new AutoTopicCreator(MemoryLog.quorum(), shards, TestRequests.configs(Map.of()), Uuid::randomUuid));
        var response = send(find, 3, new FindCoordinatorRequestData().setKey("kitchen"), image);
        assertEquals(Errors.COORDINATOR_NOT_AVAILABLE.code(), response.errorCode());
        assertEquals(-1, response.nodeId());
    }

    private static DescribeQuorumRequestData aboutMetadata() {
        return DescribeQuorumRequest.singletonRequest(new TopicPartition("__cluster_metadata", 0));
    }
}
