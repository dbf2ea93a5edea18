package io.millrace.request.coordinator;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// A [GroupCommand.Rejoin] as a tagged field in the Heartbeat of a node. In the response, the field has the number
/// of removed members.
public final class RejoinField {

    /// The first with tagged fields.
    public static final int VERSION = 4;

    private RejoinField() {}

    public static HeartbeatRequestData request(GroupCommand.Rejoin rejoin) {
        var out = new FieldWriter();
        out.uuid(rejoin.topic());
        out.choice(rejoin.step(), List.of(GroupCommand.Rejoin.Step.values()));
        out.number(rejoin.removed());
        return PrivateTag.REJOIN.add(out.toBytes(), new HeartbeatRequestData().setGroupId(rejoin.group()));
    }

    /// @param request has the field
    public static GroupCommand.Rejoin command(long token, HeartbeatRequestData request) {
        var in = new FieldReader(PrivateTag.REJOIN.find(request).orElseThrow());
        return new GroupCommand.Rejoin(
                token,
                request.groupId(),
                in.uuid(),
                in.choice(List.of(GroupCommand.Rejoin.Step.values())),
                in.number());
    }

    public static HeartbeatResponseData response(GroupResponse result) {
        var response = new HeartbeatResponseData();
        if (result instanceof GroupResponse.Left(var members))
            return PrivateTag.REJOIN.add(
                    ByteBuffer.allocate(Integer.BYTES).putInt(members.size()).array(),
                    response.setErrorCode(Errors.REBALANCE_IN_PROGRESS.code()));
        return result instanceof GroupResponse.Refused refused
                ? response.setErrorCode(refused.code().code())
                : response;
    }

    public static int removed(HeartbeatResponseData response) {
        return PrivateTag.REJOIN
                .find(response, Integer.BYTES)
                .map(ByteBuffer::getInt)
                .orElse(0);
    }
}
