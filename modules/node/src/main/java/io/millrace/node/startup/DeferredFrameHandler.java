package io.millrace.node.startup;

import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.OutboundFrame;
import org.jspecify.annotations.Nullable;

/// Accepts connections of other nodes for a [FrameHandler] that is set later. The metadata quorum has to
/// communicate with them before this node can serve partitions. Until then a request for partitions closes its
/// connection, and the other node retries.
public final class DeferredFrameHandler implements FrameHandler {

    private volatile @Nullable FrameHandler delegate;

    public DeferredFrameHandler() {}

    /// Sets the handler for all further requests.
    public void setDelegate(FrameHandler delegate) {
        this.delegate = delegate;
    }

    @Override
    public void onOpened(Connection connection) {
        var current = delegate;
        if (current != null) current.onOpened(connection);
    }

    @Override
    public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
        var current = delegate;
        if (current != null) return current.onFrame(connection, frame);
        frame.release();
        connection.close("this node does not serve partitions yet");
        return Promise.completed(OutboundFrame.NONE);
    }

    @Override
    public void onClosed(Connection connection) {
        var current = delegate;
        if (current != null) current.onClosed(connection);
    }
}
