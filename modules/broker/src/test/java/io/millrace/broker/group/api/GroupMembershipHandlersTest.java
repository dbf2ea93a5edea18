package io.millrace.broker.group.api;

import static io.millrace.request.TestRequests.send;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.broker.group.InMemoryGroupCoordinator;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class GroupMembershipHandlersTest {

    private final InMemoryGroupCoordinator shard = new InMemoryGroupCoordinator();
    private long ids;
    private final JoinGroupHandler join = new JoinGroupHandler(shard, () -> new Uuid(1, ++ids));
    private final SyncGroupHandler sync = new SyncGroupHandler(shard);
    private final HeartbeatHandler heartbeat = new HeartbeatHandler(shard);
    private final LeaveGroupHandler leave = new LeaveGroupHandler(shard);

    private static JoinGroupRequestData joining(String group, String memberId) {
        var request = new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setSessionTimeoutMs(10_000)
                .setRebalanceTimeoutMs(30_000)
                .setProtocolType("consumer");
        request.protocols().add(new JoinGroupRequestProtocol().setName("range").setMetadata(new byte[] {1, 2}));
        return request;
    }

    private static SyncGroupRequestData syncing(JoinGroupResponseData joined, String group) {
        return new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generationId())
                .setProtocolType("consumer")
                .setProtocolName("range")
                .setAssignments(List.of(new SyncGroupRequestAssignment()
                        .setMemberId(joined.memberId())
                        .setAssignment(new byte[] {9})));
    }

    @Test
    void aMemberJoinsSyncsHeartbeatsAndLeavesInEveryVersion() {
        for (int version = 0; version <= 9; version++) {
            var group = "group" + version;
            var response = send(join, version, joining(group, ""));
            if (version >= 4) {
                assertEquals(Errors.MEMBER_ID_REQUIRED.code(), response.errorCode());
                response = send(join, version, joining(group, response.memberId()));
            }
            assertEquals(Errors.NONE.code(), response.errorCode());
            assertEquals(1, response.generationId());
            assertEquals(response.memberId(), response.leader());
            assertEquals("range", response.protocolName());
            assertArrayEquals(new byte[] {1, 2}, response.members().getFirst().metadata());

            int syncVersion = Math.min(version, 5);
            var synced = send(sync, syncVersion, syncing(response, group));
            assertEquals(Errors.NONE.code(), synced.errorCode());
            assertArrayEquals(new byte[] {9}, synced.assignment());

            var heartbeatRequest = new HeartbeatRequestData()
                    .setGroupId(group)
                    .setMemberId(response.memberId())
                    .setGenerationId(1);
            assertEquals(
                    Errors.NONE.code(),
                    send(heartbeat, Math.min(version, 4), heartbeatRequest).errorCode());

            int leaveVersion = Math.min(version, 5);
            var leaving = new LeaveGroupRequestData().setGroupId(group);
            if (leaveVersion < 3) leaving.setMemberId(response.memberId());
            else leaving.setMembers(List.of(new MemberIdentity().setMemberId(response.memberId())));
            var left = send(leave, leaveVersion, leaving);
            assertEquals(Errors.NONE.code(), left.errorCode());
            assertEquals(leaveVersion < 3 ? 0 : 1, left.members().size());
            assertEquals(
                    Errors.UNKNOWN_MEMBER_ID.code(),
                    send(heartbeat, Math.min(version, 4), heartbeatRequest).errorCode());
        }
    }

    @Test
    void refusalsCanBeSerializedInEveryVersion() {
        for (var code : List.of(Errors.NOT_COORDINATOR, Errors.NOT_ENOUGH_REPLICAS, Errors.REQUEST_TIMED_OUT)) {
            shard.refusal = code;
            var expected = code == Errors.NOT_COORDINATOR ? code : Errors.COORDINATOR_NOT_AVAILABLE;
            for (int version = 0; version <= 9; version++) {
                var refused = send(join, version, joining("g", "me"));
                assertEquals(expected.code(), refused.errorCode());
                assertEquals("me", refused.memberId());
                if (version >= 7) assertNull(refused.protocolName());
            }
            for (int version = 0; version <= 5; version++) {
                var request =
                        new SyncGroupRequestData().setProtocolType("consumer").setProtocolName("range");
                assertEquals(expected.code(), send(sync, version, request).errorCode());
                assertEquals(
                        expected.code(),
                        send(leave, version, new LeaveGroupRequestData()).errorCode());
            }
        }
    }

    @Test
    void badSessionsAndUnknownMembersAreRefused() {
        var tooShort = joining("g", "").setSessionTimeoutMs(1);
        assertEquals(
                Errors.INVALID_SESSION_TIMEOUT.code(), send(join, 5, tooShort).errorCode());
        assertEquals(
                Errors.UNKNOWN_MEMBER_ID.code(),
                send(join, 5, joining("g", "nobody")).errorCode());
        assertEquals(
                Errors.INVALID_GROUP_ID.code(), send(join, 5, joining("", "")).errorCode());
    }

    @Test
    void syncGroupMustNameItsProtocolFromVersion5On() {
        var request = new SyncGroupRequestData().setGroupId("g").setMemberId("m");
        assertEquals(
                Errors.INCONSISTENT_GROUP_PROTOCOL.code(),
                send(sync, 5, request).errorCode());
        assertEquals(Errors.UNKNOWN_MEMBER_ID.code(), send(sync, 4, request).errorCode());
    }

    @Test
    void heartbeatsSucceedWhileTheLogIsReplayed() {
        shard.refusal = Errors.COORDINATOR_LOAD_IN_PROGRESS;
        assertEquals(
                Errors.NONE.code(),
                send(heartbeat, 4, new HeartbeatRequestData()).errorCode());
    }

    @Test
    void eachLeavingMemberGetsItsOwnErrorCode() {
        var first = send(join, 3, joining("g", ""));
        var request = new LeaveGroupRequestData()
                .setGroupId("g")
                .setMembers(List.of(
                        new MemberIdentity().setMemberId("nobody").setGroupInstanceId("inst"),
                        new MemberIdentity().setMemberId(first.memberId())));
        var left = send(leave, 5, request);
        assertEquals(Errors.UNKNOWN_MEMBER_ID.code(), left.members().get(0).errorCode());
        assertEquals("inst", left.members().get(0).groupInstanceId());
        assertEquals(Errors.NONE.code(), left.members().get(1).errorCode());
        var alone = new LeaveGroupRequestData().setGroupId("g").setMemberId("nobody");
        assertEquals(Errors.UNKNOWN_MEMBER_ID.code(), send(leave, 1, alone).errorCode());
    }
}
