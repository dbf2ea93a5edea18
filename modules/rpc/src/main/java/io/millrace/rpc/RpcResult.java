package io.millrace.rpc;

import java.nio.ByteBuffer;

/// The outcome of a request to another node.
public sealed interface RpcResult {

    /// The other node responded.
    ///
    /// @param responder the authenticated identity of the other node
    /// @param body      a heap copy of the response, owned by the caller
    record Response(PeerIdentity responder, ByteBuffer body) implements RpcResult {}

    /// There is no response.
    ///
    /// @param kind   the kind of failure, which also says whether the request may have arrived
    /// @param reason for the log, without a capital letter or a full stop
    record Failed(FailureKind kind, String reason) implements RpcResult {}

    /// The kinds of failure. Unless its comment says otherwise, the request may or may not have arrived.
    enum FailureKind {
        /// Connection refused: no process listens at that port. The request did not arrive.
        CONNECTION_REFUSED,
        /// The connection could not be established, for another or an unknown reason. The request did not arrive.
        UNREACHABLE,
        /// The connection was lost or closed while the request was pending.
        CONNECTION_LOST,
        /// The response did not arrive in time.
        TIMED_OUT,
        /// One side refused the handshake: different keys, different clusters, or the same node id. The request
        /// did not arrive.
        HANDSHAKE_REFUSED,
        /// The address of the node is unknown. The request was not sent.
        ADDRESS_UNKNOWN
    }
}
