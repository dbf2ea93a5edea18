package io.millrace.rpc;

import io.millrace.model.Requester;
import io.millrace.net.Connection;
import io.millrace.net.Loop;
import io.millrace.net.OutboundFrame;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An inbound connection from an authenticated node. Request handlers behind a [PeerServer] get their connections
/// as this type, so `connection instanceof PeerConnection` distinguishes other nodes from clients.
///
/// Belongs to the event loop of the connection.
public final class PeerConnection implements Connection {

    private final Connection connection;
    private final PeerIdentity identity;
    private final RpcCaller caller;
    private final List<Runnable> closeListeners = new ArrayList<>(2);
    private boolean closed;
    private @Nullable Object attachment;

    PeerConnection(Connection connection, PeerIdentity identity) {
        this.connection = connection;
        this.identity = identity;
        caller = new RpcCaller(identity.nodeId(), this);
    }

    /// The id of the other node, -1 when it has not joined the cluster yet.
    public int nodeId() {
        return identity.nodeId();
    }

    PeerIdentity identity() {
        return identity;
    }

    RpcCaller caller() {
        return caller;
    }

    /// Runs `listener` once, when the connection closes; at once when it is closed already.
    void addCloseListener(Runnable listener) {
        if (closed) {
            listener.run();
        } else {
            closeListeners.add(listener);
        }
    }

    void onClosed() {
        closed = true;
        var listeners = List.copyOf(closeListeners);
        closeListeners.clear();
        listeners.forEach(Runnable::run);
    }

    @Override
    public long id() {
        return connection.id();
    }

    @Override
    public Loop loop() {
        return connection.loop();
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return connection.remoteAddress();
    }

    @Override
    public InetSocketAddress localAddress() {
        return connection.localAddress();
    }

    @Override
    public String listenerName() {
        return connection.listenerName();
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
    public Requester requester() {
        return connection.requester();
    }

    @Override
    public void send(OutboundFrame frame) {
        connection.send(frame);
    }

    @Override
    public void setMaxFrameBytes(int maxBytes) {
        connection.setMaxFrameBytes(maxBytes);
    }

    @Override
    public void closeAfterResponses(String why) {
        connection.closeAfterResponses(why);
    }

    @Override
    public void close(String why) {
        connection.close(why);
    }

    @Override
    public String toString() {
        return "node " + identity.nodeId() + " at " + identity.clusterAddress();
    }
}
