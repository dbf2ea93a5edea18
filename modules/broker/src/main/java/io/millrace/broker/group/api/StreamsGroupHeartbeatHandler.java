package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.QueryRoute;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.TasksAssigned;
import io.millrace.coordinator.group.state.StreamsGroupCommand.StreamsHeartbeat;
import io.millrace.coordinator.topology.StreamsStatus;
import io.millrace.coordinator.topology.StreamsTask;
import io.millrace.coordinator.topology.StreamsTopology;
import io.millrace.coordinator.topology.StreamsTopology.InternalTopic;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.ErrorMessages;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.EndpointToPartitions;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Status;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// StreamsGroupHeartbeat, versions 0 and 1: the threads of a Kafka Streams application join, leave and get their
/// tasks (KIP-1071). Creates the internal topics that the group lacks.
public final class StreamsGroupHeartbeatHandler
        implements ApiHandler<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {

    private static final int FIRST_VERSION_WITH_TAG_STATUS = 1;

    /// Further topics are created with the next heartbeats.
    private static final int MAX_NEW_TOPICS = 100;

    private final GroupCommandRouter groups;
    private final ApiHandler<CreateTopicsRequestData, CreateTopicsResponseData> createTopics;

    /// @param createTopics checks the rights and quotas of the client
    public StreamsGroupHeartbeatHandler(
            GroupCommandRouter groups, ApiHandler<CreateTopicsRequestData, CreateTopicsResponseData> createTopics) {
        this.groups = groups;
        this.createTopics = createTopics;
    }

    @Override
    public Promise<StreamsGroupHeartbeatResponseData> handle(
            RequestContext context, StreamsGroupHeartbeatRequestData request) {
        return submit(context, request).flatMap(result -> {
            if (result instanceof TasksAssigned assigned)
                return create(context, assigned.missingTopics())
                        .map(failure -> response(assigned)
                                .setMemberId(request.memberId())
                                .setStatus(statuses(context, assigned, failure)));
            return Promise.completed(GroupResponses.translate(
                    context,
                    result,
                    GroupResponse.Done.class,
                    _ -> new StreamsGroupHeartbeatResponseData()
                            .setMemberId(request.memberId())
                            .setMemberEpoch(request.memberEpoch()),
                    (code, text) -> new StreamsGroupHeartbeatResponseData()
                            .setErrorCode(code)
                            .setErrorMessage(ErrorMessages.shorten(text))));
        });
    }

    private Promise<GroupResponse> submit(RequestContext context, StreamsGroupHeartbeatRequestData request) {
        if (!context.image().level().includes(ClusterLevel.STREAMS_GROUPS))
            return refuse(
                    Errors.UNSUPPORTED_VERSION,
                    "The nodes of this cluster may run a release without streams groups. When all of them run the"
                            + " new release, type `millrace cluster upgrade`.");
        boolean hasTasks = request.activeTasks() != null;
        if (hasTasks != (request.standbyTasks() != null) || hasTasks != (request.warmupTasks() != null))
            return refuse(Errors.INVALID_REQUEST, "ActiveTasks, StandbyTasks and WarmupTasks must be sent together");
        var profile = StreamsHeartbeatRequests.profile(context, request);
        for (var topic : Objects.requireNonNullElse(profile.topology(), StreamsTopology.NONE)
                .topics()) {
            if (TopicNameRules.isInternal(topic))
                return refuse(
                        Errors.STREAMS_INVALID_TOPOLOGY, "a topology cannot use the cluster's own topic " + topic);
            if (!AutoTopicCreator.isValidName(topic))
                return refuse(Errors.STREAMS_INVALID_TOPOLOGY, "the topology has an invalid topic name: " + topic);
        }
        var member = new GroupCommand.MemberRef(request.memberId(), request.instanceId());
        var report = StreamsHeartbeatRequests.report(context, request);
        return groups.submit(
                context.shard(),
                request.groupId(),
                token ->
                        new StreamsHeartbeat(token, request.groupId(), member, request.memberEpoch(), profile, report));
    }

    private static Promise<GroupResponse> refuse(Errors code, String reason) {
        return Promise.completed(new Refused(code, reason));
    }

    /// Completes with the first failure, as an addition to the status; empty if there is none.
    private Promise<String> create(RequestContext context, List<InternalTopic> topics) {
        if (topics.isEmpty()) return Promise.completed("");
        var request = new CreateTopicsRequestData();
        for (var topic : topics.subList(0, Math.min(topics.size(), MAX_NEW_TOPICS))) {
            var creatable = new CreatableTopic()
                    .setName(topic.name())
                    .setNumPartitions(topic.partitions())
                    .setReplicationFactor((short) (topic.replicationFactor() == 0 ? -1 : topic.replicationFactor()));
            topic.configs()
                    .forEach((name, value) -> creatable
                            .configs()
                            .add(new CreatableTopicConfig().setName(name).setValue(value)));
            request.topics().add(creatable);
        }
        return createTopics.handle(context, request).map(response -> {
            for (var topic : response.topics()) {
                var code = Errors.forCode(topic.errorCode());
                if (code == Errors.NONE || code == Errors.TOPIC_ALREADY_EXISTS) continue;
                return "; %s cannot be created: %s"
                        .formatted(topic.name(), Objects.requireNonNullElse(topic.errorMessage(), code.message()));
            }
            return "";
        });
    }

    private static StreamsGroupHeartbeatResponseData response(TasksAssigned assigned) {
        var config = assigned.config();
        var response = new StreamsGroupHeartbeatResponseData()
                .setMemberEpoch(assigned.epoch())
                .setHeartbeatIntervalMs(config.heartbeatIntervalMs())
                .setTaskOffsetIntervalMs(config.taskOffsetIntervalMs())
                .setAcceptableRecoveryLag(config.acceptableRecoveryLag())
                .setEndpointInformationEpoch(assigned.routes().epoch());
        var tasks = assigned.tasks();
        if (tasks != null)
            response.setActiveTasks(ids(tasks.active()))
                    .setStandbyTasks(ids(tasks.standby()))
                    .setWarmupTasks(ids(tasks.warmup()));
        var routes = assigned.routes().members();
        if (routes != null)
            response.setPartitionsByUserEndpoint(
                    routes.stream().map(StreamsGroupHeartbeatHandler::route).toList());
        return response;
    }

    private static List<Status> statuses(RequestContext context, TasksAssigned assigned, String creationFailure) {
        var statuses = new ArrayList<Status>();
        for (var status : assigned.statuses()) {
            if (status.code() == StreamsStatus.Code.MISSING_CLIENT_TAGS
                    && context.version() < FIRST_VERSION_WITH_TAG_STATUS) continue;
            var addition = status.code() == StreamsStatus.Code.MISSING_INTERNAL_TOPICS ? creationFailure : "";
            statuses.add(new Status()
                    .setStatusCode(status.code().number())
                    .setStatusDetail(ErrorMessages.shorten(status.detail()) + addition));
        }
        return statuses;
    }

    private static List<TaskIds> ids(Set<StreamsTask> tasks) {
        return GroupResponses.entries(
                StreamsTask.bySubtopology(tasks),
                (id, partitions) -> new TaskIds().setSubtopologyId(id).setPartitions(partitions));
    }

    private static EndpointToPartitions route(QueryRoute route) {
        return new EndpointToPartitions()
                .setUserEndpoint(new Endpoint()
                        .setHost(route.endpoint().host())
                        .setPort(route.endpoint().port()))
                .setActivePartitions(partitions(route.active()))
                .setStandbyPartitions(partitions(route.standby()));
    }

    private static List<TopicPartition> partitions(Map<String, List<Integer>> byTopic) {
        return GroupResponses.entries(
                byTopic,
                (topic, partitions) -> new TopicPartition().setTopic(topic).setPartitions(partitions));
    }
}
