package io.millrace.rpc;

import io.millrace.net.Frame;
import io.millrace.net.Loop;
import io.millrace.net.OutboundFrame;
import io.millrace.net.OutboundFrame.Bytes;
import io.millrace.rpc.RpcResult.Failed;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request that has no response yet, with its callback and its timeout.
public final class PendingRequest {

    /// Exactly one of these methods is called, once, on the event loop of the channel.
    public interface Callback {

        /// @param response the frame, positioned after the correlation id; the callback must release it
        void onResponse(PeerIdentity responder, Frame response);

        void onFailure(Failed failure);

        /// Copies the bytes of a response to the heap, from its position on, and releases it.
        static ByteBuffer takeBytes(Frame response) {
            try {
                var bytes = response.bytes();
                return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
            } finally {
                response.release();
            }
        }
    }

    private final ByteBuffer header;
    private final @Nullable ByteBuffer body;
    private final Callback callback;
    private int correlationId;
    private Loop.@Nullable Timer deadline;

    /// @param header the size field and the header, followed by the body if `body` is null
    /// @param body   the body, if it is in a buffer of its own
    public PendingRequest(ByteBuffer header, @Nullable ByteBuffer body, Callback callback) {
        this.header = header;
        this.body = body;
        this.callback = callback;
    }

    /// The request has been queued.
    ///
    /// @param deadline cancelled when the request gets its result
    void onQueued(int correlationId, Loop.Timer deadline) {
        this.correlationId = correlationId;
        this.deadline = deadline;
        RpcHeader.setCorrelationId(header, correlationId);
    }

    int correlationId() {
        return correlationId;
    }

    long sizeBytes() {
        return (long) header.remaining() + (body == null ? 0 : body.remaining());
    }

    OutboundFrame frame() {
        return body == null ? OutboundFrame.of(header) : OutboundFrame.of(List.of(new Bytes(header), new Bytes(body)));
    }

    void onResponse(PeerIdentity responder, Frame response) {
        if (deadline != null) deadline.cancel();
        callback.onResponse(responder, response);
    }

    void onFailure(Failed failure) {
        if (deadline != null) deadline.cancel();
        callback.onFailure(failure);
    }
}
