package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.group.state.GroupCommand.Leave;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Left;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import java.util.List;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;

/// LeaveGroup, versions 0 to 5: removes members from a group. Up to version 2 a member can only remove itself;
/// from version 3 on a request lists the members, so that an administrator can remove them.
public final class LeaveGroupHandler implements ApiHandler<LeaveGroupRequestData, LeaveGroupResponseData> {

    private static final int FIRST_VERSION_WITH_MEMBERS = 3;

    private final GroupCommandRouter groups;

    public LeaveGroupHandler(GroupCommandRouter groups) {
        this.groups = groups;
    }

    @Override
    public Promise<LeaveGroupResponseData> handle(RequestContext context, LeaveGroupRequestData request) {
        boolean hasMembers = context.version() >= FIRST_VERSION_WITH_MEMBERS;
        var members = hasMembers
                ? request.members().stream()
                        .map(member -> new MemberRef(member.memberId(), member.groupInstanceId()))
                        .toList()
                : List.of(new MemberRef(request.memberId(), null));
        return groups.submit(context.shard(), request.groupId(), token -> new Leave(token, request.groupId(), members))
                .map(result -> response(context, result, hasMembers));
    }

    private static LeaveGroupResponseData response(RequestContext context, GroupResponse result, boolean hasMembers) {
        var response = new LeaveGroupResponseData();
        switch (result) {
            case Left left
            when hasMembers -> {
                for (var member : left.members()) {
                    response.members()
                            .add(new MemberResponse()
                                    .setMemberId(member.memberId())
                                    .setGroupInstanceId(member.instanceId())
                                    .setErrorCode(
                                            context.countError(member.code()).code()));
                }
            }
            case Left left ->
                response.setErrorCode(
                        context.countError(left.members().getFirst().code()).code());
            case Refused refused -> response.setErrorCode(GroupErrorMapping.toClientCode(context, refused.code()));
            default -> throw GroupErrorMapping.unexpectedResponse(result);
        }
        return response;
    }
}
