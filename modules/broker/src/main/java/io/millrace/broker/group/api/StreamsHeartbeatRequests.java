package io.millrace.broker.group.api;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.StreamsGroupCommand.ProfileUpdate;
import io.millrace.coordinator.group.state.StreamsGroupCommand.TaskReport;
import io.millrace.coordinator.group.state.StreamsGroupMember.QueryEndpoint;
import io.millrace.coordinator.topology.MemberTasks;
import io.millrace.coordinator.topology.StreamsTask;
import io.millrace.coordinator.topology.StreamsTopology;
import io.millrace.coordinator.topology.StreamsTopology.Copartition;
import io.millrace.coordinator.topology.StreamsTopology.InternalTopic;
import io.millrace.coordinator.topology.StreamsTopology.Subtopology;
import io.millrace.request.RequestContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.jspecify.annotations.Nullable;

/// Translates the parts of a StreamsGroupHeartbeat request for the coordinator.
final class StreamsHeartbeatRequests {

    /// Clients of version 0 never report the offsets of their tasks.
    private static final int FIRST_VERSION_WITH_WARMUPS = 1;

    private StreamsHeartbeatRequests() {}

    static ProfileUpdate profile(RequestContext context, StreamsGroupHeartbeatRequestData request) {
        var topology = request.topology();
        var endpoint = request.userEndpoint();
        return new ProfileUpdate(
                new GroupCommand.Client(context.clientId(), context.clientHost()),
                request.rackId(),
                request.rebalanceTimeoutMs(),
                topology == null
                        ? null
                        : new StreamsTopology(
                                topology.epoch(),
                                topology.subtopologies().stream()
                                        .map(StreamsHeartbeatRequests::subtopology)
                                        .toList()),
                request.processId(),
                endpoint == null ? null : new QueryEndpoint(endpoint.host(), endpoint.port()),
                request.clientTags() == null ? null : pairs(request.clientTags()));
    }

    /// @param request has the tasks of all roles, or of none
    static TaskReport report(RequestContext context, StreamsGroupHeartbeatRequestData request) {
        var owned = request.activeTasks() == null
                ? null
                : new MemberTasks(
                        tasks(request.activeTasks()), tasks(request.standbyTasks()), tasks(request.warmupTasks()));
        return new TaskReport(
                context.connection().id(),
                context.version() >= FIRST_VERSION_WITH_WARMUPS,
                owned,
                offsets(request.taskOffsets()),
                offsets(request.taskEndOffsets()),
                request.endpointInformationEpoch(),
                request.shutdownApplication());
    }

    private static Subtopology subtopology(StreamsGroupHeartbeatRequestData.Subtopology sent) {
        return new Subtopology(
                sent.subtopologyId(),
                sent.sourceTopics(),
                sent.sourceTopicRegex(),
                topics(sent.stateChangelogTopics()),
                sent.repartitionSinkTopics(),
                topics(sent.repartitionSourceTopics()),
                sent.copartitionGroups().stream()
                        .map(joined -> new Copartition(
                                joined.sourceTopics(), joined.sourceTopicRegex(), joined.repartitionSourceTopics()))
                        .toList());
    }

    private static List<InternalTopic> topics(List<TopicInfo> sent) {
        return sent.stream()
                .map(topic -> new InternalTopic(
                        topic.name(), topic.partitions(), topic.replicationFactor(), pairs(topic.topicConfigs())))
                .toList();
    }

    private static Map<String, String> pairs(List<KeyValue> sent) {
        var pairs = new TreeMap<String, String>();
        for (var pair : sent) pairs.put(pair.key(), pair.value());
        return pairs;
    }

    private static Set<StreamsTask> tasks(List<TaskIds> sent) {
        var tasks = new TreeSet<StreamsTask>();
        for (var ids : sent)
            for (int partition : ids.partitions()) tasks.add(new StreamsTask(ids.subtopologyId(), partition));
        return tasks;
    }

    private static @Nullable Map<StreamsTask, Long> offsets(@Nullable List<TaskOffset> sent) {
        if (sent == null) return null;
        var offsets = new TreeMap<StreamsTask, Long>();
        for (var each : sent) offsets.put(new StreamsTask(each.subtopologyId(), each.partition()), each.offset());
        return offsets;
    }
}
