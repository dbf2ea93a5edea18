package io.millrace.net;

import io.millrace.model.Promise;
import java.nio.ByteBuffer;
import java.util.function.ToIntFunction;

/// Decides when the next request of a connection may start, so that the requests take effect in their order.
/// Belongs to the connection's loop.
///
/// Invariant: either at most one request is in progress, or all are of the same
/// [pipeline][FrameHandler#pipelineOf].
public final class RequestOrder {

    private final ToIntFunction<ByteBuffer> pipelineOf;
    private int inProgress;

    /// Of the request that has started last.
    private int pipeline;

    /// @param pipelineOf see [FrameHandler#pipelineOf]
    public RequestOrder(ToIntFunction<ByteBuffer> pipelineOf) {
        this.pipelineOf = pipelineOf;
    }

    /// Whether a request may start now, given `length` bytes of its beginning at `index`.
    public boolean mayStart(ByteBuffer bytes, int index, int length) {
        return inProgress == 0 || (!isExclusive() && pipelineOf.applyAsInt(bytes.slice(index, length)) == pipeline);
    }

    /// Whether a request is in progress for which every other request has to wait.
    boolean isExclusive() {
        return inProgress > 0 && pipeline == FrameHandler.NO_PIPELINE;
    }

    /// Passes a request that [#mayStart] to its handler. It is in progress until the returned response is
    /// complete.
    public Promise<OutboundFrame> start(FrameHandler handler, Connection connection, Frame frame) {
        pipeline = pipelineOf.applyAsInt(frame.bytes());
        var response = handler.onFrame(connection, frame);
        inProgress++;
        response.thenAccept(_ -> inProgress--);
        return response;
    }
}
