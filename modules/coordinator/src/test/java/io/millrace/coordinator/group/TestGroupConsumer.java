package io.millrace.coordinator.group;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.GroupCommand.ConsumerGroupHeartbeat;
import io.millrace.coordinator.group.GroupCommand.MemberRef;
import io.millrace.coordinator.group.GroupCommand.MemberUpdate;
import io.millrace.coordinator.group.GroupResponse.HeartbeatAccepted;
import io.millrace.coordinator.group.GroupResponse.Refused;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A consumer group client for tests. It sends a full heartbeat when it joins or has missed a response, then only
/// changes. It revokes partitions at once and confirms that with its next heartbeat.
final class TestGroupConsumer {

    final @Nullable String instanceId;
    String memberId;
    Set<String> topics;
    String pattern = "";

    @Nullable
    String assignor;

    @Nullable
    String rack;

    int epoch = ConsumerGroupMember.JOIN_GROUP_EPOCH;

    /// The partitions it owns.
    PartitionSet owned = PartitionSet.EMPTY;

    /// Number of its connection; it opens a new one when a response is missing.
    private long connection;

    /// Whether the next heartbeat must be a full one.
    boolean needsFullHeartbeat = true;

    /// Whether the next heartbeat contains its partitions.
    private boolean hasChangedPartitions;

    private TestGroupConsumer(String memberId, @Nullable String instanceId, Set<String> topics) {
        this.memberId = memberId;
        this.instanceId = instanceId;
        this.topics = topics;
    }

    TestGroupConsumer(String memberId, String... topics) {
        this(memberId, null, Set.of(topics));
    }

    static TestGroupConsumer staticMember(String instanceId, String memberId, String... topics) {
        return new TestGroupConsumer(memberId, instanceId, Set.of(topics));
    }

    ConsumerGroupHeartbeat request(long token) {
        return request(token, epoch);
    }

    private ConsumerGroupHeartbeat request(long token, int memberEpoch) {
        var memberUpdate = new MemberUpdate(
                needsFullHeartbeat ? rack : null,
                needsFullHeartbeat ? 30_000 : -1,
                needsFullHeartbeat ? topics : null,
                needsFullHeartbeat ? pattern : null,
                needsFullHeartbeat ? assignor : null,
                needsFullHeartbeat || hasChangedPartitions ? owned : null);
        return new ConsumerGroupHeartbeat(
                token,
                GroupStateMachineHost.GROUP,
                memberRef(),
                memberEpoch,
                connection,
                new GroupCommand.Client("app", "/10.0.0.1"),
                memberUpdate);
    }

    MemberRef memberRef() {
        return new MemberRef(memberId, instanceId);
    }

    /// Sends a heartbeat and applies the response; returns its error, or `NONE`.
    Errors heartbeat(GroupStateMachineHost shard) {
        return onResponse(shard.call(this::request));
    }

    /// Sends a heartbeat whose response is lost.
    void heartbeatWithLostResponse(GroupStateMachineHost shard) {
        shard.call(this::request);
        reconnect();
    }

    /// The response timed out.
    void reconnect() {
        connection++;
        needsFullHeartbeat = true;
    }

    Errors onResponse(GroupResponse response) {
        if (response instanceof Refused(var code, var _)) {
            if (code == Errors.FENCED_MEMBER_EPOCH || code == Errors.UNKNOWN_MEMBER_ID) abandon();
            return code;
        }
        if (!(response instanceof HeartbeatAccepted accepted)) throw new AssertionError(response);
        needsFullHeartbeat = false;
        hasChangedPartitions = false;
        epoch = accepted.epoch();
        if (accepted.assignment() != null) {
            hasChangedPartitions = !accepted.assignment().equals(owned);
            owned = accepted.assignment();
        }
        return Errors.NONE;
    }

    /// Changes the subscription; the next heartbeat contains it.
    void subscribe(String... now) {
        topics = Set.of(now);
        needsFullHeartbeat = true;
    }

    void abandon() {
        owned = PartitionSet.EMPTY;
        epoch = ConsumerGroupMember.JOIN_GROUP_EPOCH;
        needsFullHeartbeat = true;
    }

    void leave(GroupStateMachineHost shard, int leaveEpoch) {
        onResponse(shard.call(token -> request(token, leaveEpoch)));
        abandon();
    }
}
