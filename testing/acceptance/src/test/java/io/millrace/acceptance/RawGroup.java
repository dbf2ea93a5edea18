package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/// The only member of a classic group, joined with plain requests. Its session timeout is so long that it sends no
/// heartbeats.
///
/// @param instanceId the group instance id of a static member, otherwise empty
record RawGroup(String groupId, String memberId, String instanceId, int generationId) {

    static final String PROTOCOL = "raw";

    private static final byte[] SUBSCRIPTION =
            Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(List.of())));
    private static final byte[] ASSIGNMENT =
            Utils.toArray(ConsumerProtocol.serializeAssignment(new Assignment(List.of())));

    /// Joins and syncs as the leader and only member. The group is stable when this returns.
    static RawGroup join(RawConnection rpc, String group, String instance) throws Exception {
        awaitCoordinator(rpc, group);
        var request = joinRequest(group, "", PROTOCOL);
        if (!instance.isEmpty()) request.setGroupInstanceId(instance);
        JoinGroupResponseData response = rpc.call(ApiKeys.JOIN_GROUP, 9, request);
        if (response.errorCode() == Errors.MEMBER_ID_REQUIRED.code()) {
            response = rpc.call(ApiKeys.JOIN_GROUP, 9, request.setMemberId(response.memberId()));
        }
        assertEquals(Errors.NONE, Errors.forCode(response.errorCode()));
        assertEquals(response.leader(), response.memberId());

        var assignment = new SyncGroupRequestAssignment()
                .setMemberId(response.memberId())
                .setAssignment(ASSIGNMENT);
        var sync = new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(response.memberId())
                .setGenerationId(response.generationId())
                .setProtocolType("consumer")
                .setProtocolName(PROTOCOL)
                .setAssignments(List.of(assignment));
        if (!instance.isEmpty()) sync.setGroupInstanceId(instance);
        SyncGroupResponseData synced = rpc.call(ApiKeys.SYNC_GROUP, 5, sync);
        assertEquals(Errors.NONE, Errors.forCode(synced.errorCode()));
        assertArrayEquals(ASSIGNMENT, synced.assignment());
        return new RawGroup(group, response.memberId(), instance, response.generationId());
    }

    static JoinGroupRequestData joinRequest(String group, String member, String protocol) {
        var protocols = new JoinGroupRequestProtocolCollection();
        protocols.add(new JoinGroupRequestProtocol().setName(protocol).setMetadata(SUBSCRIPTION));
        return new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setSessionTimeoutMs(120_000)
                .setRebalanceTimeoutMs(120_000)
                .setProtocolType("consumer")
                .setProtocols(protocols);
    }

    /// Waits until the coordinator of the group is available and has loaded its partition of `__consumer_offsets`.
    static void awaitCoordinator(RawConnection rpc, String group) {
        var request = new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group));
        Await.value("the coordinator of " + group, Await.DEFAULT_TIMEOUT, () -> {
            FindCoordinatorResponseData response = rpc.call(ApiKeys.FIND_COORDINATOR, 6, request);
            boolean isAvailable = response.coordinators().getFirst().errorCode() == Errors.NONE.code();
            return isAvailable ? Optional.of(true) : Optional.empty();
        });
        Await.until("a loaded coordinator of " + group, () -> {
            var heartbeat = new HeartbeatRequestData().setGroupId(group).setMemberId("nobody");
            HeartbeatResponseData response = rpc.call(ApiKeys.HEARTBEAT, 4, heartbeat);
            return response.errorCode() == Errors.UNKNOWN_MEMBER_ID.code();
        });
    }
}
