package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.broker.admin.MetadataHandler;
import io.millrace.broker.fetch.FetchHandler;
import io.millrace.broker.fetch.ListOffsetsHandler;
import io.millrace.broker.produce.ProduceHandler;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.replica.read.ReadContext;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.MemoryLog;
import io.millrace.request.PartitionLookup;
import io.millrace.request.RequestContext;
import io.millrace.request.SessionLimits;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import io.millrace.rpc.replication.DurableOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Responses that refer a client to another node: to the leader, or to the replica in its rack. This is node 7 in
/// rack `a`; node 8 is in rack `b`. Both have a replica of `orders`.
class LeaderRedirectTest {

    private static final int THIS_NODE = BrokerFixture.NODE;
    private static final int OTHER_NODE = 8;

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private TestConnection client;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 1);
        client = new TestConnection(fixture.loops.getFirst());
        fixture.applyRecords(node(THIS_NODE, Uuid.ONE_UUID, "a"), node(OTHER_NODE, new Uuid(8, 8), "b"));
        fixture.createOrders(1);
    }

    private static NodeRegistered node(int id, Uuid incarnation, String rack) {
        var endpoints = List.of(new Endpoint(TestRequests.LISTENER, "node-" + id, 9092, "PLAINTEXT"));
        return new NodeRegistered(new Node(id, incarnation, Uuid.ONE_UUID, rack, endpoints, NodeState.ACTIVE));
    }

    private void leads(int leader, int epoch) {
        var both = List.of(THIS_NODE, OTHER_NODE);
        fixture.applyRecords(new PartitionChanged(
                BrokerFixture.ORDERS, 0, new PartitionState(both, both, List.of(), leader, epoch, epoch)));
    }

    private RequestContext requestContext(ApiKeys api, int version) {
        return fixture.requestContext(api, version, client, new TestFrame(ByteBuffer.allocate(0)));
    }

    private FetchResponseData fetch(String rack) {
        var partition = new FetchPartition().setCurrentLeaderEpoch(-1).setPartitionMaxBytes(1 << 20);
        var request = new FetchRequestData()
                .setRackId(rack)
                .setMaxBytes(1 << 20)
                .setTopics(List.of(
                        new FetchTopic().setTopicId(BrokerFixture.ORDERS).setPartitions(List.of(partition))));
        var coldReads = new ColdReads(new FileTaskRunner(fixture.logDirectory::runOnFileThread));
        var kept = new SessionLimits(10, 100);
        var handler = new FetchHandler(
                fixture.shards, coldReads, fixture.clock, 1 << 20, kept, new Random(1), fixture.fetchPauses());
        return TestRequests.encoded(handler.handle(requestContext(ApiKeys.FETCH, 17), request), 17);
    }

    @Test
    void aProduceRequestToAFollowerReturnsTheLeader() {
        leads(OTHER_NODE, 3);
        var batch = new PartitionProduceData().setRecords(MemoryRecords.readableRecords(fixture.batch(10)));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1000);
        request.topicData()
                .add(new TopicProduceData().setTopicId(BrokerFixture.ORDERS).setPartitionData(List.of(batch)));
        var response = TestRequests.encoded(
                new ProduceHandler(fixture.shards, TxnCoordinatorClient.NONE)
                        .handle(requestContext(ApiKeys.PRODUCE, 13), request),
                13);

        var partition =
                response.responses().iterator().next().partitionResponses().getFirst();
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER.code(), partition.errorCode());
        assertEquals(OTHER_NODE, partition.currentLeader().leaderId());
        assertEquals(3, partition.currentLeader().leaderEpoch());
        assertEquals("node-8", response.nodeEndpoints().find(OTHER_NODE).host());
    }

    @Test
    void aConsumerIsReferredToTheReplicaInItsRack() {
        leads(THIS_NODE, 1);
        copies(0);
        assertEquals(OTHER_NODE, nearest(fetch("b")));
        assertEquals(-1, nearest(fetch("a")));
        assertEquals(-1, nearest(fetch("")));
        assertEquals(-1, nearest(fetch("somewhere else")));
    }

    /// Otherwise that replica would refer it back to the leader, again and again.
    @Test
    void aReplicaWithoutTheRequestedOffsetIsNotPreferred() {
        leads(THIS_NODE, 1);
        assertEquals(-1, nearest(fetch("b")), "the replica has not fetched yet");
        copies(1);
        assertEquals(-1, nearest(fetch("b")), "the replica's log starts later");
    }

    /// The other node has replicated everything; its log starts at `start`.
    private void copies(long start) {
        var partition =
                Objects.requireNonNull(fixture.shards.all().getFirst().partitionIfOpen(BrokerFixture.ORDERS, 0));
        long end = partition.logEndOffset();
        partition.read(new ReadContext.Follower(OTHER_NODE, OTHER_NODE, -1, -1), end, 1 << 20, true);
        partition.deletions().onReplicaLogStart(OTHER_NODE, OTHER_NODE, start);
        partition.onReplicaDurable(OTHER_NODE, OTHER_NODE, new DurableOffset(partition.id(), 1, end));
    }

    private static int nearest(FetchResponseData response) {
        return response.responses().getFirst().partitions().getFirst().preferredReadReplica();
    }

    @Test
    void aFollowerServesConsumersUpToItsHighWatermark() {
        leads(OTHER_NODE, 1);
        var partition = fetch("a").responses().getFirst().partitions().getFirst();
        assertEquals(Errors.NONE.code(), partition.errorCode());
        assertEquals(0, partition.highWatermark());
    }

    @Test
    void aReplicaServesReadersInPlaceOfALeaderThatIsLostWithTheQuorum() throws IOException {
        leads(OTHER_NODE, 1);
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, listOffsets(-1));
        assertEquals(List.of(OTHER_NODE), leadersInMetadata());

        fixture.peers.hasQuorumContact = false;
        fixture.peers.lostNodes = Set.of(THIS_NODE, OTHER_NODE);
        assertEquals(List.of(THIS_NODE), leadersInMetadata());
        assertEquals(Errors.NONE, listOffsets(-1));
        // this node has sent everything that it has: the client should look for a new leader
        assertEquals(
                Errors.NOT_LEADER_OR_FOLLOWER.code(),
                fetch("").responses().getFirst().partitions().getFirst().errorCode());
    }

    @Test
    void aLeaderReturnsItsLatestOffsetWhenTheQuorumIsLostForGood() {
        leads(THIS_NODE, 1);
        fixture.append(0, 10);
        fixture.peers.hasQuorumContact = false;
        assertEquals(Errors.OFFSET_NOT_AVAILABLE, listOffsets(-1));
        fixture.peers.lostNodes = Set.of(THIS_NODE);
        assertEquals(Errors.NONE, listOffsets(-1));
    }

    /// A consumer has read more than this replica has. That is no truncation.
    @Test
    void theLatestEpochHasNoEndAtAFollower() {
        leads(THIS_NODE, 1);
        fixture.append(0, 10);
        var partition =
                Objects.requireNonNull(fixture.shards.all().getFirst().partitionIfOpen(BrokerFixture.ORDERS, 0));
        leads(OTHER_NODE, 2);
        assertEquals(0, partition.offsetSearch().endOfEpoch(0).endOffset(), "the records of epoch 1 follow");
        assertEquals(Long.MAX_VALUE, partition.offsetSearch().endOfEpoch(1).endOffset());
        assertEquals(Long.MAX_VALUE, partition.offsetSearch().endOfEpoch(2).endOffset());
        leads(THIS_NODE, 3);
        assertEquals(1, partition.offsetSearch().endOfEpoch(1).endOffset());
    }

    private List<Integer> leadersInMetadata() throws IOException {
        var request = new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName("orders")));
        var handler = new MetadataHandler(new AutoTopicCreator(
                MemoryLog.quorum(), fixture.shards, TestRequests.configs(Map.of()), Uuid::randomUuid));
        var response = TestRequests.encoded(handler.handle(requestContext(ApiKeys.METADATA, 12), request), 12);
        return response.topics().iterator().next().partitions().stream()
                .map(MetadataResponsePartition::leaderId)
                .toList();
    }

    @Test
    void aNewLeaderReturnsNoLatestOffsetBeforeItsHighWatermarkIsCertain() {
        leads(THIS_NODE, 1);
        fixture.append(0, 10);
        assertEquals(Errors.NONE, listOffsets(-1), "the first leader started with an empty log");
        leads(THIS_NODE, 2);
        assertEquals(Errors.OFFSET_NOT_AVAILABLE, listOffsets(-1));
        assertEquals(Errors.NONE, listOffsets(-2), "the earliest offset is always certain");
    }

    private Errors listOffsets(long time) {
        var partition = new ListOffsetsPartition().setTimestamp(time).setCurrentLeaderEpoch(-1);
        var request = new ListOffsetsRequestData()
                .setTopics(List.of(new ListOffsetsTopic().setName("orders").setPartitions(List.of(partition))));
        var handler = new ListOffsetsHandler(
                new PartitionLookup(fixture.shards),
                FileTaskRunner.of(fixture.shardContext),
                fixture.shardContext.codecs().reader());
        var response = TestRequests.encoded(handler.handle(requestContext(ApiKeys.LIST_OFFSETS, 8), request), 8);
        return Errors.forCode(
                response.topics().getFirst().partitions().getFirst().errorCode());
    }
}
