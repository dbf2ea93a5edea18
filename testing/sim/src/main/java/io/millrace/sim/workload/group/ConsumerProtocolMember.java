package io.millrace.sim.workload.group;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TopicHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A group member that uses the consumer protocol (KIP-848) as Kafka's own consumers do. It sends a full
/// heartbeat when it joins or has missed a response, and otherwise only what has changed.
final class ConsumerProtocolMember extends SimGroupMember {

    private static final int JOIN_EPOCH = 0;
    private static final int LEAVE_EPOCH = -1;
    private static final int STATIC_LEAVE_EPOCH = -2;
    private static final int RETRY_DELAY_MS = 100;
    private static final int RESTART_DELAY_MS = 1_000;

    /// Fewer than a group may have members, so that some share a process.
    private static final int STREAMS_PROCESSES = 3;

    private final Subscription subscription;
    private final MemberAssignment assignment = new MemberAssignment(this);

    /// Null unless the group is a streams group.
    private final @Nullable StreamsHeartbeats streams;

    /// Whether the next heartbeat must be a full one.
    private boolean mustSendAll;

    private boolean isHeartbeatPending;

    /// Whether to send another heartbeat as soon as the pending one is answered.
    private boolean mustHeartbeat;

    /// Counts heartbeats; a new one cancels the scheduled one.
    private int heartbeats;

    private int heartbeatIntervalMs;

    ConsumerProtocolMember(
            SimKafkaClient client, TopicHistory history, GroupChecker group, @Nullable String instanceId, int number) {
        super(client, history, group, instanceId, "consumer " + number);
        this.subscription = Subscription.random(history.topic(), instanceId != null, client.random());
        this.streams = group.kind() == GroupChecker.Kind.STREAMS
                ? new StreamsHeartbeats(history, "process " + number % STREAMS_PROCESSES)
                : null;
    }

    @Override
    void join() {
        revokeAll();
        boolean isNameless = memberId.isEmpty() && (streams != null || !subscription.hasServerGeneratedIds());
        if (isNameless)
            memberId = new Uuid(client.random().nextLong(), client.random().nextLong()).toString();
        epoch = JOIN_EPOCH;
        mustSendAll = true;
        heartbeat();
    }

    @Override
    void leave() {
        var request = heartbeatRequest(instanceId == null ? LEAVE_EPOCH : STATIC_LEAVE_EPOCH);
        crash();
        send(request);
    }

    @Override
    void revokeAll() {
        super.revokeAll();
        assignment.clear();
        isHeartbeatPending = false;
        mustHeartbeat = false;
    }

    /// Sends a heartbeat to acknowledge the new assignment.
    void acknowledgeAssignment() {
        mustHeartbeat = true;
        if (!isHeartbeatPending) heartbeat();
    }

    private void heartbeat() {
        int thisAttempt = attempt;
        long requestNs = nowNs();
        var request = heartbeatRequest(epoch);
        if (mustSendAll) subscription.addTo(request.setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS));
        var reported = mustSendAll || mustHeartbeat ? assignment.current() : null;
        if (reported != null) request.setTopicPartitions(toTopicPartitions(reported));
        heartbeats++;
        mustSendAll = false;
        mustHeartbeat = false;
        isHeartbeatPending = true;
        send(request).thenAccept(result -> {
            if (thisAttempt != attempt) return;
            isHeartbeatPending = false;
            var code =
                    result.map(response -> Errors.forCode(response.errorCode())).orElse(Errors.REQUEST_TIMED_OUT);
            if (code == Errors.NONE) onHeartbeatResponse(result.orElseThrow(), requestNs, reported);
            else onError(code);
        });
    }

    private Promise<Optional<ConsumerGroupHeartbeatResponseData>> send(ConsumerGroupHeartbeatRequestData request) {
        return streams == null
                ? coordinator.send(request, subscription.version(), REQUEST_TIMEOUT_MS)
                : streams.send(this, request);
    }

    private ConsumerGroupHeartbeatRequestData heartbeatRequest(int requestEpoch) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group.name())
                .setMemberId(memberId)
                .setInstanceId(instanceId)
                .setMemberEpoch(requestEpoch);
    }

    private void onHeartbeatResponse(
            ConsumerGroupHeartbeatResponseData response, long requestNs, @Nullable PartitionSet reported) {
        memberId = response.memberId();
        epoch = response.memberEpoch();
        heartbeatIntervalMs = response.heartbeatIntervalMs();
        if (response.assignment() != null) {
            var target = toPartitionSet(response.assignment());
            client.simulation()
                    .trace(() ->
                            "%s is assigned %s in epoch %d".formatted(this, target.partitions(history.id()), epoch));
            assignment.setTarget(target);
        }
        assignment.onHeartbeatResponse(requestNs, reported);
        if (mustHeartbeat) heartbeat();
        else scheduleHeartbeat(heartbeatIntervalMs);
    }

    private void scheduleHeartbeat(int ms) {
        int number = heartbeats;
        int thisAttempt = attempt;
        schedule(ms, () -> {
            if (thisAttempt == attempt && number == heartbeats) heartbeat();
        });
    }

    private void onError(Errors code) {
        client.simulation().trace(() -> "%s got the error %s".formatted(this, code));
        mustSendAll = true;
        switch (code) {
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, REQUEST_TIMED_OUT -> {
                coordinator.invalidate();
                scheduleHeartbeat(RETRY_DELAY_MS);
            }
            case COORDINATOR_LOAD_IN_PROGRESS -> scheduleHeartbeat(RETRY_DELAY_MS);
            case FENCED_MEMBER_EPOCH -> join();
            case UNKNOWN_MEMBER_ID -> {
                if (epoch != JOIN_EPOCH && (streams == null || !streams.isRevoking())) assignment.onUnknownMember();
                join();
            }
            case UNRELEASED_INSTANCE_ID, FENCED_INSTANCE_ID -> restart();
            case GROUP_ID_NOT_FOUND -> {
                // a group is deleted when its members were silent for a session, and it has no offsets
                if (group.kind() != GroupChecker.Kind.MIXED && group.hasCommittedOffsets())
                    throw new InvariantViolation("G3", "%s does not exist for its member %s".formatted(group, this));
                restart();
            }
            default -> throw new InvariantViolation("P3", "%s got the error %s".formatted(this, code));
        }
    }

    /// Simulates that the consumer fails and is restarted by its supervisor.
    private void restart() {
        crash();
        int thisAttempt = attempt;
        schedule(RESTART_DELAY_MS, () -> {
            if (thisAttempt == attempt) join();
        });
    }

    /// Nothing to do: the next heartbeat returns the reason.
    @Override
    void onCommitRefused(Errors code) {}

    @Override
    OffsetFetchRequestGroup offsetFetchGroup() {
        return new OffsetFetchRequestGroup()
                .setGroupId(group.name())
                .setMemberId(memberId)
                .setMemberEpoch(epoch);
    }

    private static List<TopicPartitions> toTopicPartitions(PartitionSet partitions) {
        var all = new ArrayList<TopicPartitions>();
        partitions
                .byTopic()
                .forEach((topic, numbers) ->
                        all.add(new TopicPartitions().setTopicId(topic).setPartitions(List.copyOf(numbers))));
        return all;
    }

    private static PartitionSet toPartitionSet(ConsumerGroupHeartbeatResponseData.Assignment assignment) {
        var byTopic = new TreeMap<Uuid, Set<Integer>>();
        for (var topic : assignment.topicPartitions()) byTopic.put(topic.topicId(), new TreeSet<>(topic.partitions()));
        return new PartitionSet(byTopic);
    }
}
