package io.millrace.broker.group.api;

import static io.millrace.request.TestRequests.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.group.InMemoryGroupCoordinator;
import io.millrace.broker.group.InMemoryStartOffsets;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Endpoint;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.ImmediateLoop;
import io.millrace.request.MemoryLog;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.CoordinatorRuntime;
import io.millrace.request.coordinator.FindCoordinatorHandler;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupAdminHandlersTest {

    private final InMemoryGroupCoordinator shard = new InMemoryGroupCoordinator();
    private final DescribeGroupsHandler describe = new DescribeGroupsHandler(shard);
    private final ListGroupsHandler list = new ListGroupsHandler(shard);
    private final DeleteGroupsHandler delete = new DeleteGroupsHandler(new InMemoryStartOffsets().workers(shard));

    private void member() {
        var request = new JoinGroupRequestData()
                .setGroupId("g")
                .setSessionTimeoutMs(10_000)
                .setProtocolType("consumer");
        request.protocols().add(new JoinGroupRequestProtocol().setName("range").setMetadata(new byte[1]));
        send(new JoinGroupHandler(shard, () -> Uuid.ONE_UUID), 0, request);
    }

    @Test
    void groupsAreDescribedInEveryVersion() {
        member();
        var request = new DescribeGroupsRequestData().setGroups(List.of("g", "nobody"));
        for (int version = 0; version <= 6; version++) {
            request.setIncludeAuthorizedOperations(version >= 3);
            var groups = send(describe, version, request).groups();
            assertEquals("CompletingRebalance", groups.get(0).groupState());
            assertEquals("/127.0.0.1", groups.get(0).members().getFirst().clientHost());
            boolean mayDelete =
                    version < 3 || (groups.get(0).authorizedOperations() & (1 << AclOperation.DELETE.code())) != 0;
            assertTrue(mayDelete, "version " + version);
            assertEquals("Dead", groups.get(1).groupState());
            var code = version < 6 ? Errors.NONE : Errors.GROUP_ID_NOT_FOUND;
            assertEquals(code.code(), groups.get(1).errorCode());
        }
        shard.refusal = Errors.NOT_COORDINATOR;
        assertEquals(
                Errors.NOT_COORDINATOR.code(),
                send(describe, 6, request).groups().getFirst().errorCode());
    }

    @Test
    void groupsAreListedInEveryVersion() {
        member();
        for (int version = 0; version <= 5; version++) {
            var groups = send(list, version, new ListGroupsRequestData()).groups();
            assertEquals("g", groups.getFirst().groupId());
        }
        var empty = new ListGroupsRequestData().setStatesFilter(List.of("Empty"));
        assertEquals(List.of(), send(list, 4, empty).groups());
        shard.refusal = Errors.NOT_COORDINATOR;
        assertEquals(Errors.NONE.code(), send(list, 5, empty).errorCode(), "that shard is listed elsewhere");
        shard.refusal = Errors.COORDINATOR_LOAD_IN_PROGRESS;
        assertEquals(
                Errors.COORDINATOR_LOAD_IN_PROGRESS.code(), send(list, 5, empty).errorCode());
    }

    @Test
    void onlyGroupsWithoutMembersAreDeleted() {
        member();
        var request = new DeleteGroupsRequestData().setGroupsNames(List.of("g", "nobody", "g"));
        for (int version = 0; version <= 3; version++) {
            var results = send(delete, version, request).results();
            assertEquals(2, results.size());
            assertEquals(Errors.NON_EMPTY_GROUP.code(), results.find("g").errorCode());
            assertEquals(
                    Errors.GROUP_ID_NOT_FOUND.code(), results.find("nobody").errorCode());
        }
    }

    @Test
    void theCoordinatorIsTheLeaderOfTheGroupsPartition() throws IOException {
        var find = new FindCoordinatorHandler(
                topicCreator(MemoryLog.quorum(), TestRequests.shard(TestRequests.cluster())));
        for (int version = 0; version <= 3; version++) {
            var found = send(find, version, new FindCoordinatorRequestData().setKey("g"));
            assertEquals(7, found.nodeId());
            assertEquals("example.org", found.host());
            assertEquals(9092, found.port());
        }
        var several = new FindCoordinatorRequestData().setCoordinatorKeys(List.of("g", "h"));
        for (int version = 4; version <= 6; version++) {
            var found = send(find, version, several).coordinators();
            assertEquals(2, found.size());
            assertEquals("h", found.get(1).key());
            assertEquals(7, found.get(1).nodeId());
        }
        var share = new FindCoordinatorRequestData().setKeyType((byte) 2).setCoordinatorKeys(List.of("s"));
        var refused = send(find, 6, share).coordinators().getFirst();
        assertEquals(Errors.INVALID_REQUEST.code(), refused.errorCode());
        assertEquals(-1, refused.nodeId());
    }

    /// Only brokers ask for it, with the key that Kafka's brokers use.
    @Test
    void theCoordinatorOfAShareGroupIsThatOfEachPartition() throws IOException {
        var quorum = MemoryLog.quorum();
        var shard = TestRequests.shard(quorum.image());
        var find = new FindCoordinatorHandler(topicCreator(quorum, shard));
        var key = new SharePartition("a:b", new Uuid(1, 2), 3).coordinatorKey();
        var request = new FindCoordinatorRequestData().setKeyType((byte) 2).setCoordinatorKeys(List.of(key, "a:b:3"));
        var response = find.handle(TestRequests.of(6, shard), request);
        shard.applyImage(quorum.image());
        var found = TestRequests.encoded(response, 6).coordinators();
        assertEquals(7, found.getFirst().nodeId());
        assertEquals(Errors.INVALID_REQUEST.code(), found.get(1).errorCode());
        var config = quorum.image().config(ConfigResource.topic("__share_group_state"));
        assertEquals(
                Map.of(
                        "cleanup.policy", "delete",
                        "compression.type", "producer",
                        "min.insync.replicas", "1",
                        "retention.bytes", "-1",
                        "retention.ms", "-1",
                        "segment.bytes", "104857600"),
                config);
        var tooOld = find.handle(TestRequests.of(5, shard), request);
        assertEquals(
                Errors.INVALID_REQUEST.code(),
                TestRequests.encoded(tooOld, 5).coordinators().getFirst().errorCode());
    }

    @Test
    void theFirstFindCoordinatorRequestCreatesTheTopic() throws IOException {
        var quorum = MemoryLog.quorum();
        var shard = TestRequests.shard(quorum.image());
        var find = new FindCoordinatorHandler(topicCreator(quorum, shard));
        var response = find.handle(TestRequests.of(2, shard), new FindCoordinatorRequestData().setKey("g"));
        assertEquals(false, response.isDone(), "this loop has not seen the topic yet");
        shard.applyImage(quorum.image());
        assertEquals(7, TestRequests.encoded(response, 2).nodeId());
        var made = quorum.image().topic("__consumer_offsets").orElseThrow();
        assertEquals(16, made.partitions().size());
        var config = quorum.image().config(ConfigResource.topic("__consumer_offsets"));
        assertEquals("compact", config.get("cleanup.policy"));
        assertEquals("104857600", config.get("segment.bytes"));
    }

    @Test
    void theOffsetsTopicHasTheSegmentSizeOfTheServer() throws IOException {
        var quorum = MemoryLog.quorum();
        var shard = TestRequests.shard(quorum.image());
        var server = TestRequests.configs(Map.of("offsets.topic.segment.bytes", "2097152"));
        var creator = new AutoTopicCreator(quorum, new Shards(List.of(shard)), server, Uuid::randomUuid);
        creator.createInternal(shard, "__consumer_offsets");
        var config = quorum.image().config(ConfigResource.topic("__consumer_offsets"));
        assertEquals("2097152", config.get("segment.bytes"));
    }

    @Test
    void transactionCoordinatorsHaveTheirOwnTopic() throws IOException {
        var quorum = MemoryLog.quorum();
        var shard = TestRequests.shard(quorum.image());
        var find = new FindCoordinatorHandler(topicCreator(quorum, shard));
        var question = new FindCoordinatorRequestData().setKeyType((byte) 1).setKey("t");
        var response = find.handle(TestRequests.of(2, shard), question);
        shard.applyImage(quorum.image());
        assertEquals(7, TestRequests.encoded(response, 2).nodeId());
        var made = quorum.image().topic("__transaction_state").orElseThrow();
        assertEquals(16, made.partitions().size());
        var config = quorum.image().config(ConfigResource.topic("__transaction_state"));
        assertEquals("compact", config.get("cleanup.policy"));
        assertEquals("1", config.get("min.insync.replicas"), "there is one node");
    }

    @ParameterizedTest
    @CsvSource({"transaction.state.log, __transaction_state", "share.coordinator.state.topic, __share_group_state"})
    void aStateTopicHasTheSettingsOfTheServer(String prefix, String topic) throws IOException {
        var quorum = MemoryLog.quorum();
        var loop = new ImmediateLoop();
        for (int id = 8; id <= 9; id++) {
            var uuid = new Uuid(id, id);
            var endpoints = List.of(new Endpoint("PLAINTEXT", "node-" + id, 9092, "PLAINTEXT"));
            var _ = quorum.submit(new RegisterNode(id, uuid, uuid, "", endpoints, true), loop)
                    .value();
            var _ = quorum.submit(new ActivateNode(id, uuid), loop).value();
        }
        var shard = TestRequests.shard(quorum.image());
        var server = TestRequests.configs(
                Map.of(prefix + ".num.partitions", "5", prefix + ".replication.factor", "2", prefix + ".min.isr", "1"));
        new AutoTopicCreator(quorum, new Shards(List.of(shard)), server, Uuid::randomUuid).createInternal(shard, topic);

        var partitions = quorum.image().topic(topic).orElseThrow().partitions();
        assertEquals(5, partitions.size());
        assertEquals(2, partitions.getFirst().replicas().size());
        assertEquals("1", quorum.image().config(ConfigResource.topic(topic)).get("min.insync.replicas"));
    }

    @Test
    void withoutATopicThereIsNoCoordinator() throws IOException {
        var quorum = MemoryLog.quorum();
        var shard = TestRequests.shard(quorum.image());
        quorum.close();
        var find = new FindCoordinatorHandler(topicCreator(quorum, shard));
        var response = find.handle(TestRequests.of(2, shard), new FindCoordinatorRequestData().setKey("g"));
        assertEquals(
                Errors.COORDINATOR_NOT_AVAILABLE.code(),
                TestRequests.encoded(response, 2).errorCode());
    }

    private static AutoTopicCreator topicCreator(Quorum quorum, Shard shard) {
        return new AutoTopicCreator(
                quorum, new Shards(List.of(shard)), TestRequests.configs(Map.of()), Uuid::randomUuid);
    }

    @Test
    void groupsMapToTheSamePartitionsAsInKafka() {
        for (var key : Set.of("", "orders", "polygenelubricants", "a much longer name of a group", "g-7", "app")) {
            assertEquals(Utils.abs(key.hashCode()) % 16, CoordinatorRuntime.partitionOf(key, 16), key);
        }
        assertEquals(Integer.MIN_VALUE, "polygenelubricants".hashCode());
    }
}
