package io.millrace.broker.group.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.broker.group.FirstOffsetsTest;
import io.millrace.broker.group.InMemoryGroupCoordinator;
import io.millrace.broker.group.InMemoryStartOffsets;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.replica.Shard;
import io.millrace.request.ApiHandler;
import io.millrace.request.ApiMetrics;
import io.millrace.request.RecordedMetrics;
import io.millrace.request.RequestContext;
import io.millrace.request.RequestMemory;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.request.TestRequests;
import io.millrace.wire.Request;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Errors in responses of the group APIs are counted, for each API and error code.
class GroupErrorsTest {

    private final InMemoryGroupCoordinator groups = new InMemoryGroupCoordinator();
    private final RecordedMetrics metrics = new RecordedMetrics();
    private final Shard shard = TestRequests.shard(TestRequests.cluster());

    private <Q extends ApiMessage, A extends ApiMessage> void send(
            ApiKeys api, int version, ApiHandler<Q, A> handler, Q request) {
        var bytes = ByteBuffer.allocate(0);
        var asked = new Request(api, (short) version, 1, "app", bytes);
        var connection = new TestConnection(shard.loop());
        var memory = new RequestMemory(MemoryAccount.UNLIMITED, MemoryAccount.Purpose.REQUEST, connection);
        var context = new RequestContext(
                asked, connection, shard, new TestFrame(bytes), new ApiMetrics(metrics, api), memory);
        TestRequests.encoded(handler.handle(context, request), version);
    }

    private void assertCounted(long times, ApiKeys api, Errors code) {
        assertEquals(
                times,
                metrics.value("millrace_request_errors_total", "api", api.name, "error", code.name()),
                api + " " + code);
    }

    @Test
    void refusalsOfTheStateMachineAreCounted() {
        send(
                ApiKeys.HEARTBEAT,
                4,
                new HeartbeatHandler(groups),
                new HeartbeatRequestData().setGroupId("g").setMemberId("m"));
        assertCounted(1, ApiKeys.HEARTBEAT, Errors.UNKNOWN_MEMBER_ID);
        send(
                ApiKeys.JOIN_GROUP,
                5,
                new JoinGroupHandler(groups, () -> Uuid.ONE_UUID),
                new JoinGroupRequestData().setGroupId("").setSessionTimeoutMs(10_000));
        assertCounted(1, ApiKeys.JOIN_GROUP, Errors.INVALID_GROUP_ID);
        send(
                ApiKeys.SYNC_GROUP,
                5,
                new SyncGroupHandler(groups),
                new SyncGroupRequestData().setGroupId("g").setMemberId("m"));
        assertCounted(1, ApiKeys.SYNC_GROUP, Errors.INCONSISTENT_GROUP_PROTOCOL);
        send(
                ApiKeys.DESCRIBE_GROUPS,
                6,
                new DescribeGroupsHandler(groups),
                new DescribeGroupsRequestData().setGroups(List.of("g", "h")));
        assertCounted(2, ApiKeys.DESCRIBE_GROUPS, Errors.GROUP_ID_NOT_FOUND);
        send(
                ApiKeys.DELETE_GROUPS,
                2,
                new DeleteGroupsHandler(new InMemoryStartOffsets().workers(groups)),
                new DeleteGroupsRequestData().setGroupsNames(List.of("g")));
        assertCounted(1, ApiKeys.DELETE_GROUPS, Errors.GROUP_ID_NOT_FOUND);
        send(ApiKeys.OFFSET_DELETE, 0, new OffsetDeleteHandler(groups), new OffsetDeleteRequestData().setGroupId("g"));
        assertCounted(1, ApiKeys.OFFSET_DELETE, Errors.GROUP_ID_NOT_FOUND);
    }

    @Test
    void errorsOfEachMemberAndPartitionAreCounted() {
        var leaving = new LeaveGroupRequestData()
                .setGroupId("g")
                .setMembers(List.of(new MemberIdentity().setMemberId("a"), new MemberIdentity().setMemberId("b")));
        send(ApiKeys.LEAVE_GROUP, 5, new LeaveGroupHandler(groups), leaving);
        assertCounted(2, ApiKeys.LEAVE_GROUP, Errors.UNKNOWN_MEMBER_ID);

        var partitions = List.of(
                new OffsetCommitRequestPartition().setPartitionIndex(0).setCommittedMetadata(""),
                new OffsetCommitRequestPartition().setPartitionIndex(9).setCommittedMetadata(""));
        var commit = new OffsetCommitRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setGenerationIdOrMemberEpoch(3)
                .setTopics(
                        List.of(new OffsetCommitRequestTopic().setName("orders").setPartitions(partitions)));
        send(ApiKeys.OFFSET_COMMIT, 9, new OffsetCommitHandler(groups), commit);
        assertCounted(1, ApiKeys.OFFSET_COMMIT, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertCounted(1, ApiKeys.OFFSET_COMMIT, Errors.GROUP_ID_NOT_FOUND);
    }

    @Test
    void partitionErrorsAreCountedAsCoordinatorErrors() {
        groups.refusal = Errors.NOT_ENOUGH_REPLICAS;
        send(ApiKeys.HEARTBEAT, 4, new HeartbeatHandler(groups), new HeartbeatRequestData());
        send(
                ApiKeys.OFFSET_FETCH,
                7,
                new OffsetFetchHandler(groups, FirstOffsetsTest.NO_LOOKUPS),
                new OffsetFetchRequestData().setGroupId("g").setTopics(null));
        send(ApiKeys.LIST_GROUPS, 5, new ListGroupsHandler(groups), new ListGroupsRequestData());
        for (var api : List.of(ApiKeys.HEARTBEAT, ApiKeys.OFFSET_FETCH, ApiKeys.LIST_GROUPS)) {
            assertCounted(1, api, Errors.COORDINATOR_NOT_AVAILABLE);
        }
    }

    @Test
    void successesAreNotCounted() {
        groups.refusal = Errors.COORDINATOR_LOAD_IN_PROGRESS;
        send(ApiKeys.HEARTBEAT, 4, new HeartbeatHandler(groups), new HeartbeatRequestData());
        assertCounted(-1, ApiKeys.HEARTBEAT, Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertCounted(-1, ApiKeys.HEARTBEAT, Errors.NONE);
    }
}
