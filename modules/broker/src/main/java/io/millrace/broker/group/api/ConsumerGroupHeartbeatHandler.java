package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.GroupCommand.Client;
import io.millrace.coordinator.group.state.GroupCommand.ConsumerGroupHeartbeat;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupCommand.MemberUpdate;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.HeartbeatAccepted;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.jspecify.annotations.Nullable;

/// ConsumerGroupHeartbeat, versions 0 and 1: with this one request members of the new consumer protocol (KIP-848)
/// join, leave, change their subscription and report which partitions they own.
public final class ConsumerGroupHeartbeatHandler
        implements ApiHandler<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData> {

    /// From this version on the client generates the member id.
    private static final int FIRST_VERSION_WITH_CLIENT_MEMBER_IDS = 1;

    private final GroupCommandRouter groups;
    private final Supplier<Uuid> memberIds;

    public ConsumerGroupHeartbeatHandler(GroupCommandRouter groups, Supplier<Uuid> memberIds) {
        this.groups = groups;
        this.memberIds = memberIds;
    }

    @Override
    public Promise<ConsumerGroupHeartbeatResponseData> handle(
            RequestContext context, ConsumerGroupHeartbeatRequestData request) {
        boolean needsMemberId = context.version() < FIRST_VERSION_WITH_CLIENT_MEMBER_IDS
                && request.memberEpoch() == ConsumerGroupMember.JOIN_GROUP_EPOCH
                && request.memberId().isBlank();
        var memberId = needsMemberId ? memberIds.get().toString() : request.memberId();
        var member = new MemberRef(memberId, request.instanceId());
        long connection = context.connection().id();
        var client = new Client(context.clientId(), context.clientHost());
        var update = new MemberUpdate(
                request.rackId(),
                request.rebalanceTimeoutMs(),
                request.subscribedTopicNames() == null ? null : new TreeSet<>(request.subscribedTopicNames()),
                request.subscribedTopicRegex(),
                request.serverAssignor(),
                ownedPartitions(request.topicPartitions()));
        if (request.memberEpoch() == ConsumerGroupMember.JOIN_GROUP_EPOCH)
            context.connectionState().positions().onStart(context.image());
        return groups.submit(
                        context.shard(),
                        request.groupId(),
                        token -> new ConsumerGroupHeartbeat(
                                token, request.groupId(), member, request.memberEpoch(), connection, client, update))
                .map(result -> response(context, result));
    }

    private static @Nullable PartitionSet ownedPartitions(
            @Nullable List<ConsumerGroupHeartbeatRequestData.TopicPartitions> topics) {
        if (topics == null) return null;
        var owned = new TreeMap<Uuid, Set<Integer>>();
        for (var topic : topics) {
            owned.computeIfAbsent(topic.topicId(), _ -> new TreeSet<>()).addAll(topic.partitions());
        }
        return new PartitionSet(owned);
    }

    private static ConsumerGroupHeartbeatResponseData response(RequestContext context, GroupResponse result) {
        return GroupResponses.translate(
                context,
                result,
                HeartbeatAccepted.class,
                accepted -> new ConsumerGroupHeartbeatResponseData()
                        .setMemberId(accepted.memberId())
                        .setMemberEpoch(accepted.epoch())
                        .setHeartbeatIntervalMs(accepted.heartbeatIntervalMs())
                        .setAssignment(assignment(accepted.assignment())),
                (code, text) -> new ConsumerGroupHeartbeatResponseData()
                        .setErrorCode(code)
                        .setErrorMessage(text));
    }

    private static @Nullable Assignment assignment(@Nullable PartitionSet assigned) {
        if (assigned == null) return null;
        var topics = GroupResponses.topics(
                assigned,
                (id, partitions) -> new TopicPartitions().setTopicId(id).setPartitions(partitions));
        return new Assignment().setTopicPartitions(topics);
    }
}
