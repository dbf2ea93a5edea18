package io.millrace.sim.workload.group;

import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.TopicHistory;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Makes a [ConsumerProtocolMember] a member of a streams group (KIP-1071), by translating its heartbeats. The
/// topology has a stateful task for each partition. Standby and warm-up tasks are adopted at once, and
/// catch up after some heartbeats. Runs on the client's event loop.
final class StreamsHeartbeats {

    private static final int VERSION = 1;
    private static final String SUBTOPOLOGY = "0";
    private static final long CHANGELOG_END = 1_000_000;

    private final TopicHistory history;
    private final String process;
    private List<Integer> active = List.of();
    private List<Integer> standby = List.of();
    private List<Integer> warmup = List.of();
    private boolean mustReport;
    private boolean isRevoking;

    StreamsHeartbeats(TopicHistory history, String process) {
        this.history = history;
        this.process = process;
    }

    /// Completes empty if there is no response.
    Promise<Optional<ConsumerGroupHeartbeatResponseData>> send(
            SimGroupMember member, ConsumerGroupHeartbeatRequestData heartbeat) {
        var request = new StreamsGroupHeartbeatRequestData()
                .setGroupId(heartbeat.groupId())
                .setMemberId(heartbeat.memberId())
                .setInstanceId(heartbeat.instanceId())
                .setMemberEpoch(heartbeat.memberEpoch())
                .setRebalanceTimeoutMs(heartbeat.rebalanceTimeoutMs());
        if (heartbeat.memberEpoch() == 0) {
            standby = List.of();
            warmup = List.of();
            request.setProcessId(process).setTopology(topology());
        }
        var owned = heartbeat.topicPartitions();
        if (owned != null)
            active = owned.isEmpty() ? List.of() : owned.getFirst().partitions();
        if (owned != null || mustReport)
            request.setActiveTasks(ids(active)).setStandbyTasks(ids(standby)).setWarmupTasks(ids(warmup));
        mustReport = false;
        request.setTaskOffsets(offsets(member.client.random().nextInt(3) == 0 ? CHANGELOG_END : 0))
                .setTaskEndOffsets(offsets(CHANGELOG_END));
        int attempt = member.attempt;
        return member.coordinator
                .<StreamsGroupHeartbeatResponseData>send(request, VERSION, SimGroupMember.REQUEST_TIMEOUT_MS)
                .map(result ->
                        result.filter(_ -> attempt == member.attempt).map(response -> onResponse(request, response)));
    }

    /// Whether the coordinator may still wait for the member to give up a standby or warm-up task. The rebalance
    /// timeout runs meanwhile.
    boolean isRevoking() {
        return isRevoking;
    }

    private ConsumerGroupHeartbeatResponseData onResponse(
            StreamsGroupHeartbeatRequestData request, StreamsGroupHeartbeatResponseData response) {
        if (response.errorCode() == Errors.NONE.code() && request.standbyTasks() != null) isRevoking = false;
        var translated = new ConsumerGroupHeartbeatResponseData()
                .setErrorCode(response.errorCode())
                .setMemberId(response.memberId())
                .setMemberEpoch(response.memberEpoch())
                .setHeartbeatIntervalMs(response.heartbeatIntervalMs());
        if (response.activeTasks() == null) return translated;
        isRevoking |= !partitions(response.standbyTasks()).containsAll(standby)
                || !partitions(response.warmupTasks()).containsAll(warmup);
        standby = partitions(response.standbyTasks());
        warmup = partitions(response.warmupTasks());
        var assigned = partitions(response.activeTasks());
        // A change of the active tasks is reported when the member has completed it.
        mustReport = assigned.equals(active);
        if (!Collections.disjoint(assigned, standby) || !Collections.disjoint(assigned, warmup))
            throw new InvariantViolation("G1", "a member got a task in two roles: " + response);
        return translated.setAssignment(new Assignment()
                .setTopicPartitions(
                        List.of(new TopicPartitions().setTopicId(history.id()).setPartitions(assigned))));
    }

    private Topology topology() {
        var changelog = new TopicInfo().setName(history.topic() + "-changelog");
        return new Topology()
                .setSubtopologies(List.of(new Subtopology()
                        .setSubtopologyId(SUBTOPOLOGY)
                        .setSourceTopics(List.of(history.topic()))
                        .setStateChangelogTopics(List.of(changelog))));
    }

    private List<TaskOffset> offsets(long offset) {
        return warmup.stream()
                .map(partition -> new TaskOffset()
                        .setSubtopologyId(SUBTOPOLOGY)
                        .setPartition(partition)
                        .setOffset(offset))
                .toList();
    }

    private static List<TaskIds> ids(List<Integer> partitions) {
        return List.of(new TaskIds().setSubtopologyId(SUBTOPOLOGY).setPartitions(partitions));
    }

    private static List<Integer> partitions(List<StreamsGroupHeartbeatResponseData.TaskIds> tasks) {
        return tasks.isEmpty() ? List.of() : tasks.getFirst().partitions();
    }
}
