package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.group.state.GroupCommand.Describe;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Described;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.AuthorizedOperations;
import io.millrace.request.ErrorMessages;
import io.millrace.request.IncrementalAnswer;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.wire.GenerationField;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.protocol.Errors;

/// DescribeGroups, versions 0 to 6. A group that does not exist has the state `Dead`; from version 6 on it also
/// has an error code.
public final class DescribeGroupsHandler implements ApiHandler<DescribeGroupsRequestData, DescribeGroupsResponseData> {

    private static final int FIRST_VERSION_WITH_GROUP_ID_NOT_FOUND = 6;

    private final GroupCommandRouter groups;

    public DescribeGroupsHandler(GroupCommandRouter groups) {
        this.groups = groups;
    }

    @Override
    public Promise<DescribeGroupsResponseData> handle(RequestContext context, DescribeGroupsRequestData request) {
        return IncrementalAnswer.of(
                        context,
                        request.groups(),
                        group -> group,
                        group -> groups.submit(context.shard(), group, token -> new Describe(token, group))
                                .map(result -> response(context, group, request, result)),
                        group -> response(context, group, request, new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS)))
                .map(all -> new DescribeGroupsResponseData().setGroups(all));
    }

    private static DescribedGroup response(
            RequestContext context, String group, DescribeGroupsRequestData request, GroupResponse result) {
        return switch (result) {
            case Described described -> {
                var response = described(described);
                if (GenerationField.isRequested(request))
                    new GenerationField(described.generation(), described.leader()).addTo(response);
                boolean isMissing = described.code() != Errors.NONE;
                if (isMissing && context.version() >= FIRST_VERSION_WITH_GROUP_ID_NOT_FOUND) {
                    response.setErrorCode(context.countError(described.code()).code())
                            .setErrorMessage(ErrorMessages.shorten("Group " + group + " not found."));
                } else if (request.includeAuthorizedOperations()) {
                    response.setAuthorizedOperations(AuthorizedOperations.ofGroup(context, group));
                }
                yield response;
            }
            case Refused refused ->
                new DescribedGroup()
                        .setGroupId(group)
                        .setErrorCode(GroupErrorMapping.toClientCode(context, refused.code()));
            default -> throw GroupErrorMapping.unexpectedResponse(result);
        };
    }

    private static DescribedGroup described(Described described) {
        var response = new DescribedGroup()
                .setGroupId(described.group())
                .setGroupState(described.state())
                .setProtocolType(described.protocolType())
                .setProtocolData(described.protocol());
        for (var member : described.members()) {
            response.members()
                    .add(new DescribedGroupMember()
                            .setMemberId(member.memberId())
                            .setGroupInstanceId(member.instanceId())
                            .setClientId(member.client().id())
                            .setClientHost(member.client().host())
                            .setMemberMetadata(member.metadata().bytes())
                            .setMemberAssignment(member.assignment().bytes()));
        }
        return response;
    }
}
