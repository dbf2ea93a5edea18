package io.millrace.coordinator.group;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.ConsumerGroupHeartbeat;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupCommand.MemberUpdate;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.HeartbeatAccepted;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A consumer group client for tests. It sends a full heartbeat when it joins or has missed a response, then only
/// changes. It revokes partitions at once and confirms that with its next heartbeat.
public final class TestGroupConsumer {

    final @Nullable String instanceId;
    public String memberId;
    Set<String> topics;
    public String pattern = "";

    public @Nullable String assignor;

    public @Nullable String rack;

    public int epoch = ConsumerGroupMember.JOIN_GROUP_EPOCH;

    /// The partitions it owns.
    public PartitionSet owned = PartitionSet.EMPTY;

    /// Number of its connection; it opens a new one when a response is missing.
    private long connection;

    /// Whether the next heartbeat must be a full one.
    public boolean needsFullHeartbeat = true;

    /// Whether the next heartbeat contains its partitions.
    private boolean hasChangedPartitions;

    private TestGroupConsumer(String memberId, @Nullable String instanceId, Set<String> topics) {
        this.memberId = memberId;
        this.instanceId = instanceId;
        this.topics = topics;
    }

    public TestGroupConsumer(String memberId, String... topics) {
        this(memberId, null, Set.of(topics));
    }

    public static TestGroupConsumer staticMember(String instanceId, String memberId, String... topics) {
        return new TestGroupConsumer(memberId, instanceId, Set.of(topics));
    }

    public ConsumerGroupHeartbeat request(long token) {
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

    public MemberRef memberRef() {
        return new MemberRef(memberId, instanceId);
    }

    /// Sends a heartbeat and applies the response; returns its error, or `NONE`.
    public Errors heartbeat(GroupStateMachineHost shard) {
        return onResponse(shard.call(this::request));
    }

    /// Sends a heartbeat whose response is lost.
    public void heartbeatWithLostResponse(GroupStateMachineHost shard) {
        shard.call(this::request);
        reconnect();
    }

    /// The response timed out.
    public void reconnect() {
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
    public void subscribe(String... now) {
        topics = Set.of(now);
        needsFullHeartbeat = true;
    }

    void abandon() {
        owned = PartitionSet.EMPTY;
        epoch = ConsumerGroupMember.JOIN_GROUP_EPOCH;
        needsFullHeartbeat = true;
    }

    public void leave(GroupStateMachineHost shard, int leaveEpoch) {
        onResponse(shard.call(token -> request(token, leaveEpoch)));
        abandon();
    }
}
