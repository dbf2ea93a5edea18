package io.millrace.quorum;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.NodeCommand.AllocateNodeId;
import io.millrace.metadata.command.codec.ControllerCommandCodec;
import io.millrace.metadata.command.codec.ControllerResponseCodec;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// The outcome of asking a member of a cluster for a node id, which is how a new node joins.
public sealed interface JoinResult {

    /// The node may join.
    ///
    /// @param nodeId    the id of the new node, never used before
    /// @param responder the member that responded
    record Admitted(int nodeId, PeerIdentity responder) implements JoinResult {}

    /// The node cannot join now, or never.
    ///
    /// @param isFinal whether a retry would fail in the same way
    /// @param why     for the log, without a capital letter or a full stop
    record Refused(boolean isFinal, String why) implements JoinResult {}

    /// Requests a node id over `channel`. Blocks, so it must not be called on an event loop.
    ///
    /// @param directoryId a random id of the data directory; the same one gets the same node id again
    static JoinResult requestNodeId(RpcChannel channel, Uuid directoryId, Duration timeout) {
        var request = ByteBuffer.wrap(ControllerCommandCodec.encode(new AllocateNodeId(directoryId)));
        return switch (channel.sendFromAnyThread(PeerApi.CONTROLLER_COMMAND, request, timeout)
                .join()) {
            case RpcResult.Failed(var why, var reason) ->
                new Refused(why == RpcResult.FailureKind.HANDSHAKE_REFUSED, reason);
            case RpcResult.Response(var responder, var body) ->
                toJoinResult(responder, QuorumMessages.CommandResponse.decode(body));
        };
    }

    private static JoinResult toJoinResult(PeerIdentity responder, QuorumMessages.CommandResponse response) {
        if (!response.isDecided()) return new Refused(false, "the cluster has no controller at the moment");
        return switch (ControllerResponseCodec.decode(response.response())) {
            case ControllerResponse.AssignedNodeId(int id) -> new Admitted(id, responder);
            case ControllerResponse.Refused(var code, var message) ->
                new Refused(code != Errors.NOT_CONTROLLER && code != Errors.REQUEST_TIMED_OUT, message);
            case ControllerResponse other -> new Refused(true, "unexpected response of the controller: " + other);
        };
    }
}
