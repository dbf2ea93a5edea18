package io.millrace.sim.workload.group;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.CoordinatorLocator;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TopicHistory;
import java.util.List;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A group member that uses the classic rebalance protocol as Kafka's eager consumers do: it revokes all
/// partitions before it rejoins, reads the assigned ones, and commits offsets periodically.
final class ClassicProtocolMember extends SimGroupMember {

    private static final int JOIN_GROUP = 9;
    private static final int SYNC_GROUP = 5;
    private static final int HEARTBEAT = 4;
    private static final int LEAVE_GROUP = 5;
    private static final int HEARTBEAT_INTERVAL_MS = 700;

    private boolean isLeader;

    ClassicProtocolMember(
            SimKafkaClient client, TopicHistory history, GroupChecker group, @Nullable String instanceId, int number) {
        super(client, history, group, instanceId, "member " + number);
    }

    @Override
    void join() {
        revokeAll();
        int thisAttempt = attempt;
        var protocol = new JoinGroupRequestProtocol()
                .setName(ClientSideAssignment.PROTOCOL_NAME)
                .setMetadata(ClientSideAssignment.subscription(history.topic()));
        var protocols = new JoinGroupRequestData.JoinGroupRequestProtocolCollection();
        protocols.add(protocol);
        var request = new JoinGroupRequestData()
                .setGroupId(group.name())
                .setSessionTimeoutMs(GroupChecker.SESSION_TIMEOUT_MS)
                .setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .setMemberId(memberId)
                .setGroupInstanceId(instanceId)
                .setProtocolType(ClientSideAssignment.PROTOCOL_TYPE)
                .setProtocols(protocols);
        coordinator
                .<JoinGroupResponseData>send(request, JOIN_GROUP, REBALANCE_TIMEOUT_MS + REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    if (thisAttempt != attempt) return;
                    if (result.isEmpty()) rejoin(Errors.REQUEST_TIMED_OUT);
                    else onJoined(result.get());
                });
    }

    /// A static member does not send LeaveGroup, because it will return.
    @Override
    void leave() {
        if (instanceId != null) {
            crash();
            return;
        }
        var members = List.of(new MemberIdentity().setMemberId(memberId));
        var request = new LeaveGroupRequestData().setGroupId(group.name()).setMembers(members);
        crash();
        coordinator.send(request, LEAVE_GROUP, REQUEST_TIMEOUT_MS);
    }

    private void onJoined(JoinGroupResponseData response) {
        var code = Errors.forCode(response.errorCode());
        if (code == Errors.MEMBER_ID_REQUIRED) {
            memberId = response.memberId();
            join();
            return;
        }
        if (code != Errors.NONE) {
            rejoin(code);
            return;
        }
        memberId = response.memberId();
        epoch = response.generationId();
        sync(response);
    }

    private void sync(JoinGroupResponseData joined) {
        int thisAttempt = attempt;
        long requestNs = nowNs();
        var request = new SyncGroupRequestData()
                .setGroupId(group.name())
                .setGenerationId(epoch)
                .setMemberId(memberId)
                .setGroupInstanceId(instanceId)
                .setProtocolType(joined.protocolType())
                .setProtocolName(joined.protocolName());
        isLeader = joined.leader().equals(memberId);
        boolean isAssigning = isLeader && !joined.skipAssignment();
        int partitions = history.partitions();
        if (isAssigning)
            request.setAssignments(ClientSideAssignment.assign(joined.members(), history, client.random()));
        coordinator
                .<SyncGroupResponseData>send(request, SYNC_GROUP, REBALANCE_TIMEOUT_MS + REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    if (thisAttempt != attempt) return;
                    var code = result.map(response -> Errors.forCode(response.errorCode()))
                            .orElse(Errors.REQUEST_TIMED_OUT);
                    if (code != Errors.NONE) {
                        rejoin(code);
                        return;
                    }
                    if (isAssigning) group.onAssignmentConfirmed(partitions);
                    onAssigned(requestNs, ClientSideAssignment.parse(result.orElseThrow()));
                });
    }

    private void onAssigned(long requestNs, List<Integer> partitions) {
        group.onAssigned(this, epoch, partitions, requestNs);
        client.simulation().trace(() -> "%s reads %s in generation %d".formatted(this, partitions, epoch));
        for (int partition : partitions) reader(partition).start();
        heartbeat(attempt);
    }

    private void heartbeat(int thisAttempt) {
        if (thisAttempt != attempt) return;
        if (isLeader && group.assignedPartitions() < history.partitions()) {
            join();
            return;
        }
        long requestNs = nowNs();
        var request = new HeartbeatRequestData()
                .setGroupId(group.name())
                .setGenerationId(epoch)
                .setMemberId(memberId)
                .setGroupInstanceId(instanceId);
        coordinator
                .<HeartbeatResponseData>send(request, HEARTBEAT, REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    if (thisAttempt != attempt) return;
                    var code = result.map(response -> Errors.forCode(response.errorCode()))
                            .orElse(Errors.REQUEST_TIMED_OUT);
                    if (code == Errors.NONE) group.onHeartbeat(this, readers.keySet(), requestNs);
                    if (code == Errors.NONE || CoordinatorLocator.COORDINATOR_CHANGED.contains(code)) {
                        if (code != Errors.NONE) coordinator.invalidate();
                        schedule(HEARTBEAT_INTERVAL_MS, () -> heartbeat(thisAttempt));
                    } else {
                        rejoin(code);
                    }
                });
    }

    @Override
    void onCommitRefused(Errors code) {
        rejoin(code);
    }

    @Override
    OffsetFetchRequestGroup offsetFetchGroup() {
        return new OffsetFetchRequestGroup().setGroupId(group.name());
    }

    /// Rejoins the group because of the error `code`.
    private void rejoin(Errors code) {
        client.simulation().trace(() -> "%s must rejoin: %s".formatted(this, code));
        revokeAll();
        if (CoordinatorLocator.COORDINATOR_CHANGED.contains(code)) coordinator.invalidate();
        switch (code) {
            // a group is deleted when its members were silent for a session, and it has no offsets
            case UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, GROUP_ID_NOT_FOUND -> memberId = "";
            case ILLEGAL_GENERATION,
                    REBALANCE_IN_PROGRESS,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    NOT_COORDINATOR,
                    COORDINATOR_NOT_AVAILABLE,
                    REQUEST_TIMED_OUT -> {}
            default ->
                throw new InvariantViolation(
                        "P3", "%s of group %s got the error %s".formatted(this, group.name(), code));
        }
        int thisAttempt = attempt;
        schedule(code == Errors.REBALANCE_IN_PROGRESS ? 1 : 100, () -> {
            if (thisAttempt == attempt) join();
        });
    }
}
