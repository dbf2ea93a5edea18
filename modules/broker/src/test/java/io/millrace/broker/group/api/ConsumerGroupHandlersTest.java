package io.millrace.broker.group.api;

import static io.millrace.request.TestRequests.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.broker.group.FirstOffsetsTest;
import io.millrace.broker.group.InMemoryGroupCoordinator;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.request.TestRequests;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConsumerGroupHandlersTest {

    private final InMemoryGroupCoordinator shard = new InMemoryGroupCoordinator();
    private final ConsumerGroupHeartbeatHandler heartbeat =
            new ConsumerGroupHeartbeatHandler(shard, () -> Uuid.ONE_UUID);
    private final ConsumerGroupDescribeHandler describe = new ConsumerGroupDescribeHandler(shard);

    @BeforeEach
    void load() {
        shard.load(TestRequests.cluster());
    }

    private static ConsumerGroupHeartbeatRequestData joining(String memberId) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId(memberId)
                .setMemberEpoch(0)
                .setRebalanceTimeoutMs(30_000)
                .setSubscribedTopicNames(List.of("orders"))
                .setTopicPartitions(List.of());
    }

    @Test
    void aMemberJoinsHeartbeatsAndLeavesInEveryVersion() {
        for (int version = 0; version <= 1; version++) {
            var joined = send(heartbeat, version, joining("m" + version));
            assertEquals(Errors.NONE.code(), joined.errorCode());
            assertEquals("m" + version, joined.memberId());
            assertNotEquals(0, joined.memberEpoch());
            assertEquals(5_000, joined.heartbeatIntervalMs());
            var topic = joined.assignment().topicPartitions().getFirst();
            assertEquals(TestRequests.ORDERS, topic.topicId());
            assertFalse(topic.partitions().isEmpty());

            var beat = new ConsumerGroupHeartbeatRequestData()
                    .setGroupId("g")
                    .setMemberId("m" + version)
                    .setMemberEpoch(joined.memberEpoch())
                    .setTopicPartitions(List.of(
                            new TopicPartitions().setTopicId(topic.topicId()).setPartitions(topic.partitions())));
            assertNull(send(heartbeat, version, beat).assignment());
            assertEquals(-1, send(heartbeat, version, beat.setMemberEpoch(-1)).memberEpoch());
            assertEquals(
                    Errors.UNKNOWN_MEMBER_ID.code(),
                    send(heartbeat, version, beat.setMemberEpoch(1)).errorCode());
        }
    }

    @Test
    void onlyOldClientsGetAGeneratedMemberId() {
        assertEquals(Uuid.ONE_UUID.toString(), send(heartbeat, 0, joining("")).memberId());
        var refused = send(heartbeat, 1, joining(""));
        assertEquals(Errors.INVALID_REQUEST.code(), refused.errorCode());
        assertEquals("MemberId is empty", refused.errorMessage());
    }

    @Test
    void theAssignedPartitionsOfAViewAreDescribed() {
        var filter = assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse("region = 'EU'"))
                .filter();
        var view = new ViewCreated(new TopicView("orders.eu", new Uuid(1, 2), TestRequests.ORDERS, filter));
        var image = TestRequests.cluster().after(List.of(view), 2);
        shard.load(image);
        send(heartbeat, 1, joining("m").setSubscribedTopicNames(List.of("orders.eu")));
        var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of("g"));
        var groups = describe.handle(TestRequests.of(1, TestRequests.shard(image)), request)
                .value()
                .groups();
        var member = groups.getFirst().members().getFirst();
        assertEquals(
                "orders.eu", member.assignment().topicPartitions().getFirst().topicName());
    }

    @Test
    void groupsAreDescribedAndListed() {
        send(heartbeat, 1, joining("m").setInstanceId("inst").setRackId("r").setSubscribedTopicRegex("o.*"));
        var request = new ConsumerGroupDescribeRequestData()
                .setGroupIds(List.of("g", "nobody"))
                .setIncludeAuthorizedOperations(true);
        for (int version = 0; version <= 1; version++) {
            var groups = send(describe, version, request).groups();
            var group = groups.getFirst();
            assertEquals("Stable", group.groupState());
            assertEquals("uniform", group.assignorName());
            assertNotEquals(Integer.MIN_VALUE, group.authorizedOperations());
            var member = group.members().getFirst();
            assertEquals("inst", member.instanceId());
            assertEquals("/127.0.0.1", member.clientHost());
            assertEquals("o.*", member.subscribedTopicRegex());
            assertEquals(
                    "orders", member.assignment().topicPartitions().getFirst().topicName());
            assertEquals(member.assignment(), member.targetAssignment());
            if (version > 0) assertEquals(1, member.memberType());
            assertEquals(Errors.GROUP_ID_NOT_FOUND.code(), groups.get(1).errorCode());
            assertEquals("Group nobody not found.", groups.get(1).errorMessage());
        }
        var list = new ListGroupsHandler(shard);
        var consumers = new ListGroupsRequestData().setTypesFilter(List.of("Consumer"));
        var listed = send(list, 5, consumers).groups().getFirst();
        assertEquals("consumer", listed.groupType());
        assertEquals("Stable", listed.groupState());
        assertEquals(
                List.of(),
                send(list, 5, new ListGroupsRequestData().setTypesFilter(List.of("classic")))
                        .groups());
        var classic = new DescribeGroupsRequestData().setGroups(List.of("g"));
        var dead = send(new DescribeGroupsHandler(shard), 6, classic).groups().getFirst();
        assertEquals("Dead", dead.groupState());
        assertEquals(Errors.GROUP_ID_NOT_FOUND.code(), dead.errorCode());
    }

    @Test
    void onlyMembersOfTheCurrentEpochCommitAndFetchOffsets() {
        int epoch = send(heartbeat, 1, joining("m")).memberEpoch();
        var commit = new OffsetCommitRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("orders")
                        .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(7)))));
        var handler = new OffsetCommitHandler(shard);
        assertEquals(Errors.NONE, committed(handler, 9, commit.setGenerationIdOrMemberEpoch(epoch)));
        assertEquals(Errors.UNSUPPORTED_VERSION, committed(handler, 8, commit));
        assertEquals(Errors.STALE_MEMBER_EPOCH, committed(handler, 9, commit.setGenerationIdOrMemberEpoch(epoch + 1)));

        var fetch = new OffsetFetchHandler(shard, FirstOffsetsTest.NO_LOOKUPS);
        var group = new OffsetFetchRequestGroup().setGroupId("g").setTopics(null);
        var request = new OffsetFetchRequestData().setGroups(List.of(group));
        assertEquals(1, send(fetch, 9, request).groups().getFirst().topics().size());
        group.setMemberId("m").setMemberEpoch(epoch);
        assertEquals(1, send(fetch, 9, request).groups().getFirst().topics().size());
        group.setMemberEpoch(epoch + 1);
        assertEquals(
                Errors.STALE_MEMBER_EPOCH.code(),
                send(fetch, 9, request).groups().getFirst().errorCode());
    }

    private static Errors committed(OffsetCommitHandler handler, int version, OffsetCommitRequestData request) {
        var response = send(handler, version, request);
        return Errors.forCode(
                response.topics().getFirst().partitions().getFirst().errorCode());
    }
}
