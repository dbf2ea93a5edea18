package io.millrace.request;

import io.millrace.net.Connection;
import io.millrace.net.Loop;
import io.millrace.net.OutboundFrame;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// A client connection without a socket. It records why it was closed.
public final class TestConnection implements Connection {

    private final Loop loop;
    private final String listener;
    private @Nullable Object attachment;

    /// The frames that were sent without a request.
    public final Queue<OutboundFrame> sentFrames = new ArrayDeque<>();

    /// Empty while it is open.
    public String closeReason = "";

    /// Empty unless it is to be closed after the pending responses.
    public String closeAfterResponsesReason = "";

    public TestConnection(Loop loop) {
        this(loop, TestRequests.LISTENER);
    }

    /// @param listener the name of the listener that accepted the connection
    public TestConnection(Loop loop, String listener) {
        this.loop = loop;
        this.listener = listener;
    }

    /// For how long further requests wait.
    public long pauseNs;

    /// Whose turns the connection shares.
    public @Nullable Object client;

    /// Simulates that the client disconnects.
    public void disconnect() {
        ConnectionState.of(this).onClosed();
    }

    @Override
    public long id() {
        return 1;
    }

    @Override
    public Loop loop() {
        return loop;
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 50_000);
    }

    @Override
    public InetSocketAddress localAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 9_092);
    }

    @Override
    public String listenerName() {
        return listener;
    }

    @Override
    public @Nullable Object attachment() {
        return attachment;
    }

    @Override
    public void attach(Object attachment) {
        this.attachment = attachment;
    }

    @Override
    public void send(OutboundFrame frame) {
        sentFrames.add(frame);
    }

    @Override
    public void setMaxFrameBytes(int maxBytes) {}

    @Override
    public void pauseRequests(long durationNs) {
        pauseNs = Math.max(pauseNs, durationNs);
    }

    @Override
    public void setClient(Object client) {
        this.client = client;
    }

    @Override
    public void closeAfterResponses(String reason) {
        if (closeAfterResponsesReason.isEmpty()) closeAfterResponsesReason = reason;
    }

    @Override
    public void close(String reason) {
        if (closeReason.isEmpty()) closeReason = reason;
    }
}
