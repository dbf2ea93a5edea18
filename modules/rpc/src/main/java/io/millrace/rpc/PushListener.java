package io.millrace.rpc;

import java.nio.ByteBuffer;

/// Receives the frames that a server sends without a request. Called on the event loop of the [RpcChannel].
public interface PushListener {

    /// @param body valid during the call
    /// @throws IllegalArgumentException when it is malformed, which closes the connection
    void onPushed(ByteBuffer body);

    /// The connection has ended, so frames may be lost.
    void onConnectionClosed(String reason);
}
