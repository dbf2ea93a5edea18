package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.Client;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.HeartbeatAccepted;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareGroupHeartbeat;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// ShareGroupHeartbeat, version 1: with this one request members of a share group (KIP-932) join, leave, change
/// their subscription and learn which partitions they read.
public final class ShareGroupHeartbeatHandler
        implements ApiHandler<ShareGroupHeartbeatRequestData, ShareGroupHeartbeatResponseData> {

    private final GroupCommandRouter groups;

    public ShareGroupHeartbeatHandler(GroupCommandRouter groups) {
        this.groups = groups;
    }

    @Override
    public Promise<ShareGroupHeartbeatResponseData> handle(
            RequestContext context, ShareGroupHeartbeatRequestData request) {
        var view =
                context.image().level().includes(ClusterLevel.SHARED_VIEWS) ? null : subscribedView(context, request);
        if (view != null) {
            var reason =
                    ("share groups cannot consume views such as %s until all nodes run this release and the cluster "
                                    + "is upgraded: type `millrace cluster upgrade`.")
                            .formatted(view);
            return Promise.completed(response(context, new Refused(Errors.INVALID_REQUEST, reason)));
        }
        var client = new Client(context.clientId(), context.clientHost());
        var topics = request.subscribedTopicNames() == null ? null : new TreeSet<>(request.subscribedTopicNames());
        var group = request.groupId();
        LongFunction<GroupCommand> command = token -> new ShareGroupHeartbeat(
                token, group, request.memberId(), request.memberEpoch(), client, request.rackId(), topics);
        return groups.submit(context.shard(), group, command).map(result -> response(context, result));
    }

    /// The first view among the subscribed topics; null if there is none.
    private static @Nullable String subscribedView(RequestContext context, ShareGroupHeartbeatRequestData request) {
        if (request.subscribedTopicNames() == null) return null;
        for (var name : request.subscribedTopicNames())
            if (context.image().view(name).isPresent()) return name;
        return null;
    }

    private static ShareGroupHeartbeatResponseData response(RequestContext context, GroupResponse result) {
        return GroupResponses.translate(
                context,
                result,
                HeartbeatAccepted.class,
                accepted -> new ShareGroupHeartbeatResponseData()
                        .setMemberId(accepted.memberId())
                        .setMemberEpoch(accepted.epoch())
                        .setHeartbeatIntervalMs(accepted.heartbeatIntervalMs())
                        .setAssignment(assignment(accepted.assignment())),
                (code, text) ->
                        new ShareGroupHeartbeatResponseData().setErrorCode(code).setErrorMessage(text));
    }

    private static @Nullable Assignment assignment(@Nullable PartitionSet assigned) {
        if (assigned == null) return null;
        var topics = GroupResponses.topics(
                assigned,
                (id, partitions) -> new TopicPartitions().setTopicId(id).setPartitions(partitions));
        return new Assignment().setTopicPartitions(topics);
    }
}
