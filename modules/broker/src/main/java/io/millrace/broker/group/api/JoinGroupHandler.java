package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.group.state.AssignmentProtocol;
import io.millrace.coordinator.group.state.GroupCommand.Client;
import io.millrace.coordinator.group.state.GroupCommand.Join;
import io.millrace.coordinator.group.state.GroupCommand.JoinDetails;
import io.millrace.coordinator.group.state.GroupCommand.JoinOptions;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.Joined;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// JoinGroup, versions 0 to 9: a member joins a classic group. The response is sent when the rebalance has
/// collected all members.
public final class JoinGroupHandler implements ApiHandler<JoinGroupRequestData, JoinGroupResponseData> {

    /// From this version on a new member is refused with `MEMBER_ID_REQUIRED` and must join again with the id
    /// given.
    private static final int FIRST_VERSION_WITH_MEMBER_ID_REQUIRED = 4;

    /// From this version on the protocol name of the response may be null.
    private static final int FIRST_VERSION_WITH_NULL_PROTOCOL = 7;

    private static final int FIRST_VERSION_WITH_SKIP_ASSIGNMENT = 9;
    private static final int MAX_REASON_CHARS = 255;

    /// Clients offer a few. The coordinator compares those of all members with each other.
    private static final int MAX_PROTOCOLS = 100;

    private final GroupCommandRouter groups;
    private final Supplier<Uuid> memberIds;

    public JoinGroupHandler(GroupCommandRouter groups, Supplier<Uuid> memberIds) {
        this.groups = groups;
        this.memberIds = memberIds;
    }

    @Override
    public Promise<JoinGroupResponseData> handle(RequestContext context, JoinGroupRequestData request) {
        if (request.protocols().size() > MAX_PROTOCOLS) {
            context.setErrorMessage("a member may offer at most " + MAX_PROTOCOLS + " assignors");
            return Promise.completed(refused(context, Errors.INVALID_REQUEST, request.memberId()));
        }
        int version = context.version();
        if (request.memberId().isEmpty()) context.connectionState().positions().onStart(context.image());
        var member = new MemberRef(request.memberId(), request.groupInstanceId());
        var client = new Client(context.clientId(), context.clientHost());
        var options = options(request, version);
        var joiner = new JoinDetails(
                memberIds.get(),
                version >= FIRST_VERSION_WITH_MEMBER_ID_REQUIRED,
                version >= FIRST_VERSION_WITH_SKIP_ASSIGNMENT,
                reason(request.reason()));
        // a rebalance may take minutes, so nothing keeps the request: the group has what it needs
        var group = request.groupId();
        context.memory().releaseOnceHandedOver();
        return groups.submit(context.shard(), group, token -> new Join(token, group, member, client, options, joiner))
                .map(result -> response(context, result, member.memberId()));
    }

    /// Version 0 has no rebalance timeout: the session timeout is used for both.
    private static JoinOptions options(JoinGroupRequestData request, int version) {
        int sessionMs = request.sessionTimeoutMs();
        int rebalanceMs = version == 0 ? sessionMs : request.rebalanceTimeoutMs();
        var protocols = request.protocols().stream()
                .map(protocol -> new AssignmentProtocol(protocol.name(), OpaqueBytes.of(protocol.metadata())))
                .toList();
        return new JoinOptions(sessionMs, Math.max(rebalanceMs, 0), request.protocolType(), protocols);
    }

    private static JoinGroupResponseData response(RequestContext context, GroupResponse result, String memberId) {
        return switch (result) {
            case Joined joined -> joined(joined);
            case JoinRefused refused -> {
                context.setErrorMessage(refused.reason());
                yield refused(context, refused.code(), refused.memberId());
            }
            case Refused refused -> refused(context, refused.code(), memberId);
            default -> throw GroupErrorMapping.unexpectedResponse(result);
        };
    }

    private static JoinGroupResponseData joined(Joined joined) {
        var response = new JoinGroupResponseData()
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generation())
                .setProtocolType(joined.protocolType())
                .setProtocolName(joined.protocol())
                .setLeader(joined.leader())
                .setSkipAssignment(joined.skipAssignment());
        for (var member : joined.members()) {
            response.members()
                    .add(new JoinGroupResponseMember()
                            .setMemberId(member.memberId())
                            .setGroupInstanceId(member.instanceId())
                            .setMetadata(member.metadata().bytes()));
        }
        return response;
    }

    private static JoinGroupResponseData refused(RequestContext context, Errors code, String memberId) {
        return new JoinGroupResponseData()
                .setErrorCode(GroupErrorMapping.toClientCode(context, code))
                .setMemberId(memberId)
                .setProtocolName(context.version() >= FIRST_VERSION_WITH_NULL_PROTOCOL ? null : "");
    }

    private static String reason(@Nullable String reason) {
        if (reason == null) return "";
        return reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
    }
}
