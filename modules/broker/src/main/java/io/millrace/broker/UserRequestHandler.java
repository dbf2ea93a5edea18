package io.millrace.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.Promise;
import io.millrace.net.FrameHandler;
import io.millrace.rpc.PeerHandler;
import io.millrace.rpc.RpcCaller;
import io.millrace.rpc.UserRequest;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Handles [io.millrace.rpc.PeerApi#USER_REQUEST]: requests of clients that have logged in to the HTTP port of
/// another node, as if they had sent them here.
///
/// The response begins with 1, or with 0 if a message follows that says why there is none.
public final class UserRequestHandler implements PeerHandler {

    private final FrameHandler requests;

    /// @param requests handles the requests of clients that have logged in
    public UserRequestHandler(FrameHandler requests) {
        this.requests = requests;
    }

    @Override
    public Promise<ByteBuffer> handle(RpcCaller caller, ByteBuffer body) {
        var request = UserRequest.decode(body);
        var client =
                new InProcessConnection.Client(new InetSocketAddress(request.address(), 0), "", request.listener());
        var principal = new KafkaPrincipal(request.principalType(), request.principalName());
        var connection =
                InProcessConnection.ofUser(requests, caller.connection().loop(), client, principal, request.groups());
        var promise = new Promise<ByteBuffer>();
        var _ = connection
                .send(request.frame(), caller.connection().requester())
                .handle((response, failure) -> {
                    promise.complete(failure == null ? response(true, response) : response(false, text(failure)));
                    connection.close();
                    return null;
                });
        return promise;
    }

    private static ByteBuffer text(Throwable failure) {
        return ByteBuffer.wrap(String.valueOf(failure.getMessage()).getBytes(UTF_8));
    }

    private static ByteBuffer response(boolean isSuccess, ByteBuffer content) {
        return ByteBuffer.allocate(1 + content.remaining())
                .put((byte) (isSuccess ? 1 : 0))
                .put(content)
                .flip();
    }
}
