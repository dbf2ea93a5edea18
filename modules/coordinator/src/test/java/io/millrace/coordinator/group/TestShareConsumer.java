package io.millrace.coordinator.group;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.HeartbeatAccepted;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareGroupHeartbeat;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// A member of a share group for tests. It sends its subscription when it joins, has changed it or has missed a
/// response.
public final class TestShareConsumer {

    final String memberId;
    Set<String> topics;
    public int epoch = ConsumerGroupMember.JOIN_GROUP_EPOCH;
    /// The partitions that it reads.
    public PartitionSet assigned = PartitionSet.EMPTY;

    private boolean needsFullHeartbeat = true;

    public TestShareConsumer(String memberId, String... topics) {
        this.memberId = memberId;
        this.topics = Set.of(topics);
    }

    public ShareGroupHeartbeat request(long token) {
        return request(token, epoch);
    }

    private ShareGroupHeartbeat request(long token, int memberEpoch) {
        return new ShareGroupHeartbeat(
                token,
                GroupStateMachineHost.GROUP,
                memberId,
                memberEpoch,
                new GroupCommand.Client("app", "/10.0.0.1"),
                null,
                needsFullHeartbeat ? topics : null);
    }

    /// Sends a heartbeat and applies the response; returns its error, or `NONE`.
    public Errors heartbeat(GroupStateMachineHost shard) {
        return onResponse(shard.call(this::request));
    }

    public void heartbeatWithLostResponse(GroupStateMachineHost shard) {
        shard.call(this::request);
        needsFullHeartbeat = true;
    }

    public Errors leave(GroupStateMachineHost shard) {
        var code = onResponse(shard.call(token -> request(token, ConsumerGroupMember.LEAVE_GROUP_EPOCH)));
        rejoin();
        return code;
    }

    public void subscribe(String... now) {
        topics = Set.of(now);
        needsFullHeartbeat = true;
    }

    private void rejoin() {
        epoch = ConsumerGroupMember.JOIN_GROUP_EPOCH;
        assigned = PartitionSet.EMPTY;
        needsFullHeartbeat = true;
    }

    private Errors onResponse(GroupResponse response) {
        if (response instanceof Refused(var code, var _)) {
            if (code == Errors.FENCED_MEMBER_EPOCH || code == Errors.UNKNOWN_MEMBER_ID) rejoin();
            return code;
        }
        if (!(response instanceof HeartbeatAccepted accepted)) throw new AssertionError(response);
        needsFullHeartbeat = false;
        epoch = accepted.epoch();
        if (accepted.assignment() != null) assigned = accepted.assignment();
        return Errors.NONE;
    }
}
