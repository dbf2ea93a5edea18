package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.group.state.GroupCommand.Heartbeat;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.request.coordinator.RejoinField;
import io.millrace.wire.PrivateTag;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Heartbeat, versions 0 to 4: keeps a member of a classic group alive and tells it about rebalances.
public final class HeartbeatHandler implements ApiHandler<HeartbeatRequestData, HeartbeatResponseData> {

    private final GroupCommandRouter groups;

    public HeartbeatHandler(GroupCommandRouter groups) {
        this.groups = groups;
    }

    @Override
    public Promise<HeartbeatResponseData> handle(RequestContext context, HeartbeatRequestData request) {
        if (ConnectionState.isNode(context.connection()) && PrivateTag.REJOIN.isIn(request))
            return groups.submit(context.shard(), request.groupId(), token -> RejoinField.command(token, request))
                    .map(RejoinField::response);

        var member = new MemberRef(request.memberId(), request.groupInstanceId());
        return groups.submit(
                        context.shard(),
                        request.groupId(),
                        token -> new Heartbeat(token, request.groupId(), request.generationId(), member))
                .map(result -> response(context, result));
    }

    private static HeartbeatResponseData response(RequestContext context, GroupResponse result) {
        return switch (result) {
            case Done _ -> new HeartbeatResponseData();
            // Sessions do not expire while the log is replayed: every member gets a full session timeout
            // afterwards.
            case Refused refused
            when refused.code() == Errors.COORDINATOR_LOAD_IN_PROGRESS -> new HeartbeatResponseData();
            case Refused refused ->
                new HeartbeatResponseData().setErrorCode(GroupErrorMapping.toClientCode(context, refused.code()));
            default -> throw GroupErrorMapping.unexpectedResponse(result);
        };
    }
}
