package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupCommand.Sync;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.Synced;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import java.util.HashMap;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/// SyncGroup, versions 0 to 5: distributes the assignment that the group's leader computed. The other members'
/// responses wait for the leader's request.
public final class SyncGroupHandler implements ApiHandler<SyncGroupRequestData, SyncGroupResponseData> {

    /// From this version on a member must send the protocol type and name that it uses.
    private static final int FIRST_VERSION_WITH_PROTOCOL = 5;

    private final GroupCommandRouter groups;

    public SyncGroupHandler(GroupCommandRouter groups) {
        this.groups = groups;
    }

    @Override
    public Promise<SyncGroupResponseData> handle(RequestContext context, SyncGroupRequestData request) {
        boolean hasProtocol = request.protocolType() != null && request.protocolName() != null;
        if (context.version() >= FIRST_VERSION_WITH_PROTOCOL && !hasProtocol) {
            return Promise.completed(refused(context, Errors.INCONSISTENT_GROUP_PROTOCOL));
        }
        var assignments = new HashMap<String, OpaqueBytes>();
        for (var assignment : request.assignments())
            assignments.put(assignment.memberId(), OpaqueBytes.of(assignment.assignment()));
        var member = new MemberRef(request.memberId(), request.groupInstanceId());
        var group = request.groupId();
        int generation = request.generationId();
        LongFunction<GroupCommand> command = token ->
                new Sync(token, group, generation, member, request.protocolType(), request.protocolName(), assignments);
        return groups.submit(context.shard(), group, command).map(result -> response(context, result));
    }

    private static SyncGroupResponseData response(RequestContext context, GroupResponse result) {
        return switch (result) {
            case Synced synced ->
                new SyncGroupResponseData()
                        .setProtocolType(synced.protocolType())
                        .setProtocolName(synced.protocol())
                        .setAssignment(synced.assignment().bytes());
            case Refused refused -> {
                context.setErrorMessage(refused.reason());
                yield refused(context, refused.code());
            }
            default -> throw GroupErrorMapping.unexpectedResponse(result);
        };
    }

    private static SyncGroupResponseData refused(RequestContext context, Errors code) {
        return new SyncGroupResponseData().setErrorCode(GroupErrorMapping.toClientCode(context, code));
    }
}
