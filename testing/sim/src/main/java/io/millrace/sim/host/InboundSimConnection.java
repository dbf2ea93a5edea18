package io.millrace.sim.host;

import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.net.FrameHandler;
import io.millrace.net.Loop;
import io.millrace.net.OutboundFrame;
import io.millrace.wire.MalformedRequestException;
import io.millrace.wire.RequestTooLargeException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The server end of a simulated connection. Responses are sent in the order of the requests.
///
/// Unlike on a socket, all requests overlap: a simulated client sends over one connection what a real client would
/// send over several.
final class InboundSimConnection implements Connection, SimConnection.End {

    private final long id;
    private final SimConnection connection;
    private final HostProcess process;
    private final Loop loop;
    private final String listener;
    private final InetSocketAddress remoteAddress;
    private final FrameHandler handler;
    private final Queue<Promise<OutboundFrame>> pendingResponses = new ArrayDeque<>();
    private int maxFrameBytes = Integer.MAX_VALUE;
    private @Nullable Object attachment;
    private boolean isClosed;

    /// Set by [#closeAfterResponses].
    private @Nullable String pendingCloseReason;

    InboundSimConnection(
            long id,
            SimConnection connection,
            HostProcess process,
            Loop loop,
            String listener,
            InetSocketAddress remoteAddress,
            FrameHandler handler) {
        this.id = id;
        this.connection = connection;
        this.process = process;
        this.loop = loop;
        this.listener = listener;
        this.remoteAddress = remoteAddress;
        this.handler = handler;
    }

    void open() {
        handler.onOpened(this);
    }

    /// Nobody reads what a simulated network transports.
    @Override
    public void encrypt() {}

    @Override
    public byte[] keyingMaterial() {
        return connection.keyingMaterial();
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public Loop loop() {
        return loop;
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return remoteAddress;
    }

    @Override
    public InetSocketAddress localAddress() {
        return process.host().address(0);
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
    public void attach(Object attached) {
        attachment = attached;
    }

    @Override
    public void send(OutboundFrame frame) {
        if (isClosed) SimFrame.release(frame);
        else pendingResponses.add(Promise.completed(frame));
        sendCompletedResponses();
    }

    @Override
    public void setMaxFrameBytes(int maxBytes) {
        maxFrameBytes = maxBytes;
    }

    @Override
    public void closeAfterResponses(String why) {
        pendingCloseReason = why;
        execute(this::sendCompletedResponses);
    }

    @Override
    public void askToReconnect(String why) {
        sendElsewhere(why);
    }

    @Override
    public void sendElsewhere(String why) {
        loop.atIterationEnd(() -> closeAfterResponses(why));
    }

    @Override
    public void close(String why) {
        execute(() -> {
            if (isClosed) return;
            // send the responses that are complete
            sendCompletedResponses();
            markClosed();
            connection.close(process);
        });
    }

    private void markClosed() {
        isClosed = true;
        handler.onClosed(this);
        for (var response : pendingResponses) response.thenAccept(SimFrame::release);
        pendingResponses.clear();
    }

    @Override
    public void execute(Runnable work) {
        if (!process.hasEnded()) loop.execute(work);
    }

    @Override
    public void onFrame(byte[] frame) {
        if (isClosed || pendingCloseReason != null) return;
        if (frame.length > maxFrameBytes) {
            close("a frame of %d bytes".formatted(frame.length));
            return;
        }
        var request = new SimFrame(frame);
        try {
            var response = handler.onFrame(this, request);
            pendingResponses.add(response);
            response.thenAccept(_ -> sendCompletedResponses());
        } catch (MalformedRequestException | RequestTooLargeException e) {
            if (!request.isReleased()) request.release();
            close(String.valueOf(e.getMessage()));
        }
    }

    private void sendCompletedResponses() {
        while (!isClosed
                && !pendingResponses.isEmpty()
                && pendingResponses.peek().isDone()) {
            var response = pendingResponses.remove().value();
            if (response.equals(OutboundFrame.NONE)) continue;
            try {
                connection.send(process, SimFrame.contentOf(response));
            } catch (IOException e) {
                close("an answer cannot be read: " + e.getMessage());
            }
        }
        if (!isClosed && pendingCloseReason != null && pendingResponses.isEmpty()) close(pendingCloseReason);
    }

    @Override
    public void onClosed(String why) {
        if (!isClosed) markClosed();
    }
}
