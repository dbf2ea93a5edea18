package io.millrace.sim.workload.share;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.CoordinatorLocator;
import io.millrace.sim.workload.RetriableErrors;
import io.millrace.sim.workload.SimKafkaClient;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The heartbeats of a member of a share group, with which it learns its partitions of one topic. Runs on the
/// client's event loop.
final class ShareMembership {
    private static final int HEARTBEAT = 1;
    private static final int JOIN_EPOCH = 0;
    private static final int LEAVE_EPOCH = -1;
    private static final int REQUEST_TIMEOUT_MS = 2_000;
    private static final int RETRY_DELAY_MS = 100;

    private static final RetriableErrors RETRIABLE = RetriableErrors.of(
                    Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.UNKNOWN_MEMBER_ID, Errors.FENCED_MEMBER_EPOCH)
            .plus(CoordinatorLocator.COORDINATOR_CHANGED);

    private final SimKafkaClient client;
    private final String group;
    private final String topic;
    private final Uuid topicId;
    private final CoordinatorLocator coordinator;
    private final String id;
    private final Set<Integer> assigned = new TreeSet<>();
    private int epoch = JOIN_EPOCH;

    /// Whether the next heartbeat must be a full one, because the member joins or has missed a response.
    private boolean mustSendAll = true;

    private boolean isStopped;

    ShareMembership(SimKafkaClient client, String group, String topic, Uuid topicId) {
        this.client = client;
        this.group = group;
        this.topic = topic;
        this.topicId = topicId;
        this.coordinator = new CoordinatorLocator(client, group);
        this.id = new Uuid(client.random().nextLong(), client.random().nextLong()).toString();
    }

    void start() {
        heartbeat();
    }

    /// Leaves the group with a request.
    void leave() {
        stop();
        coordinator.send(heartbeatRequest(LEAVE_EPOCH), HEARTBEAT, REQUEST_TIMEOUT_MS);
    }

    /// Sends no further heartbeats.
    void stop() {
        isStopped = true;
        coordinator.cancelPending();
    }

    String id() {
        return id;
    }

    Set<Integer> assigned() {
        return assigned;
    }

    private void heartbeat() {
        if (isStopped) return;
        var request = heartbeatRequest(epoch);
        if (mustSendAll) request.setSubscribedTopicNames(List.of(topic));
        mustSendAll = false;
        coordinator
                .<ShareGroupHeartbeatResponseData>send(request, HEARTBEAT, REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    if (isStopped) return;
                    var code = result.map(response -> Errors.forCode(response.errorCode()))
                            .orElse(Errors.REQUEST_TIMED_OUT);
                    if (RETRIABLE.mustRetry(code, this)) onHeartbeatFailed(code);
                    else result.ifPresent(this::onHeartbeatResponse);
                });
    }

    private ShareGroupHeartbeatRequestData heartbeatRequest(int requestEpoch) {
        return new ShareGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(requestEpoch);
    }

    /// A member that was removed joins again. Until then it continues with what it has.
    private void onHeartbeatFailed(Errors code) {
        mustSendAll = true;
        if (CoordinatorLocator.COORDINATOR_CHANGED.contains(code)) coordinator.invalidate();
        else if (code != Errors.COORDINATOR_LOAD_IN_PROGRESS) epoch = JOIN_EPOCH;
        client.schedule(RETRY_DELAY_MS, this::heartbeat);
    }

    private void onHeartbeatResponse(ShareGroupHeartbeatResponseData response) {
        epoch = response.memberEpoch();
        if (response.assignment() != null) {
            assigned.clear();
            for (var ofTopic : response.assignment().topicPartitions()) {
                if (!ofTopic.topicId().equals(topicId))
                    throw new InvariantViolation("G1", this + " got partitions of another topic: " + response);
                assigned.addAll(ofTopic.partitions());
            }
            client.simulation().trace(() -> "%s is assigned %s in epoch %d".formatted(this, assigned, epoch));
        }
        client.schedule(response.heartbeatIntervalMs(), this::heartbeat);
    }

    @Override
    public String toString() {
        return "member %s of %s".formatted(id, group);
    }
}
