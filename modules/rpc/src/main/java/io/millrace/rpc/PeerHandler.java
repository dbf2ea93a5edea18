package io.millrace.rpc;

import io.millrace.model.Promise;
import java.nio.ByteBuffer;

/// Handles the requests of one [PeerApi].
@FunctionalInterface
public interface PeerHandler {

    /// Called on the event loop of the caller's connection; the promise belongs to that loop too. Responses are
    /// sent in the order of the requests.
    ///
    /// An exception closes the connection.
    ///
    /// @param body the request; valid until this method returns
    /// @return the response, from position to limit; it must not be modified afterwards. For a one-way API
    ///         ([PeerApi#DURABLE_OFFSETS]) it is ignored.
    Promise<ByteBuffer> handle(RpcCaller caller, ByteBuffer body);
}
