package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.StreamsDescribed;
import io.millrace.coordinator.group.state.StreamsGroupCommand.DescribeStreams;
import io.millrace.coordinator.group.state.StreamsGroupMember;
import io.millrace.coordinator.topology.MemberTasks;
import io.millrace.coordinator.topology.StreamsTask;
import io.millrace.coordinator.topology.StreamsTopology.InternalTopic;
import io.millrace.coordinator.topology.TaskAssignor;
import io.millrace.coordinator.topology.TopologyLayout;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.AuthorizedOperations;
import io.millrace.request.RequestContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Topology;

/// StreamsGroupDescribe, versions 0 and 1: describes streams groups with their topologies and members (KIP-1071).
public final class StreamsGroupDescribeHandler
        implements ApiHandler<StreamsGroupDescribeRequestData, StreamsGroupDescribeResponseData> {

    /// The graph of processors (KIP-1331) is not stored, as in Kafka without a plug-in for it.
    private static final byte DESCRIPTION_NOT_STORED = 1;

    private final GroupCommandRouter groups;

    public StreamsGroupDescribeHandler(GroupCommandRouter groups) {
        this.groups = groups;
    }

    @Override
    public Promise<StreamsGroupDescribeResponseData> handle(
            RequestContext context, StreamsGroupDescribeRequestData request) {
        return groups.describeEach(
                        context,
                        request.groupIds(),
                        DescribeStreams::new,
                        (group, result) -> response(context, request, group, result))
                .map(all -> new StreamsGroupDescribeResponseData().setGroups(all));
    }

    private static DescribedGroup response(
            RequestContext context, StreamsGroupDescribeRequestData request, String group, GroupResponse result) {
        var response = GroupResponses.translate(
                context,
                result,
                StreamsDescribed.class,
                StreamsGroupDescribeHandler::described,
                (code, text) -> new DescribedGroup().setErrorCode(code).setErrorMessage(text));
        if (result instanceof StreamsDescribed) {
            if (request.includeAuthorizedOperations())
                response.setAuthorizedOperations(AuthorizedOperations.ofGroup(context, group));
            if (request.includeTopologyDescription()) response.setTopologyDescriptionStatus(DESCRIPTION_NOT_STORED);
        }
        return response.setGroupId(group);
    }

    private static DescribedGroup described(StreamsDescribed group) {
        var subtopologies = group.topology().subtopologies().stream()
                .map(each -> new Subtopology()
                        .setSubtopologyId(each.id())
                        .setSourceTopics(each.sources())
                        .setRepartitionSinkTopics(each.repartitionSinks())
                        .setStateChangelogTopics(topics(each.changelogs(), group.layout()))
                        .setRepartitionSourceTopics(topics(each.repartitionSources(), group.layout())))
                .toList();
        return new DescribedGroup()
                .setGroupState(group.state())
                .setGroupEpoch(group.epoch())
                .setAssignmentEpoch(group.assignmentEpoch())
                .setAssignorName(TaskAssignor.NAME)
                .setTopology(new Topology().setEpoch(group.topology().epoch()).setSubtopologies(subtopologies))
                .setMembers(group.members().stream()
                        .map(each -> member(each.member(), each.target()))
                        .toList());
    }

    private static List<TopicInfo> topics(List<InternalTopic> topics, TopologyLayout layout) {
        return topics.stream()
                .map(topic -> new TopicInfo()
                        .setName(topic.name())
                        .setPartitions(layout.partitions().getOrDefault(topic.name(), topic.partitions()))
                        .setReplicationFactor((short) topic.replicationFactor())
                        .setTopicConfigs(pairs(topic.configs())))
                .toList();
    }

    private static Member member(StreamsGroupMember member, MemberTasks target) {
        var profile = member.profile();
        var endpoint = profile.endpoint();
        return new Member()
                .setMemberId(member.id())
                .setMemberEpoch(member.held().epoch())
                .setInstanceId(profile.instanceId())
                .setRackId(profile.rack())
                .setClientId(profile.client().id())
                .setClientHost(profile.client().host())
                .setTopologyEpoch(profile.topologyEpoch())
                .setProcessId(profile.process())
                .setUserEndpoint(
                        endpoint == null
                                ? null
                                : new Endpoint().setHost(endpoint.host()).setPort(endpoint.port()))
                .setClientTags(pairs(profile.tags()))
                .setTaskOffsets(offsets(member.reports().offsets()))
                .setTaskEndOffsets(offsets(member.reports().endOffsets()))
                .setAssignment(assignment(member.held().assigned()))
                .setTargetAssignment(assignment(target));
    }

    private static Assignment assignment(MemberTasks tasks) {
        return new Assignment()
                .setActiveTasks(ids(tasks.active()))
                .setStandbyTasks(ids(tasks.standby()))
                .setWarmupTasks(ids(tasks.warmup()));
    }

    private static List<TaskIds> ids(Set<StreamsTask> tasks) {
        return GroupResponses.entries(
                StreamsTask.bySubtopology(tasks),
                (id, partitions) -> new TaskIds().setSubtopologyId(id).setPartitions(partitions));
    }

    private static List<TaskOffset> offsets(Map<StreamsTask, Long> offsets) {
        return GroupResponses.entries(
                offsets,
                (task, offset) -> new TaskOffset()
                        .setSubtopologyId(task.subtopology())
                        .setPartition(task.partition())
                        .setOffset(offset));
    }

    private static List<KeyValue> pairs(Map<String, String> pairs) {
        return GroupResponses.entries(
                pairs, (key, value) -> new KeyValue().setKey(key).setValue(value));
    }
}
