package io.millrace.broker;

import io.millrace.net.Connection;
import io.millrace.net.Loop;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// A connection within this process.
abstract class SocketlessConnection implements Connection {

    private final Loop loop;
    private final InetSocketAddress address;
    private final String listener;
    private @Nullable Object attachment;

    /// @param address  of the client
    /// @param listener the listener whose addresses responses name
    SocketlessConnection(Loop loop, InetSocketAddress address, String listener) {
        this.loop = loop;
        this.address = address;
        this.listener = listener;
    }

    @Override
    public long id() {
        return -1;
    }

    @Override
    public Loop loop() {
        return loop;
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return address;
    }

    @Override
    public InetSocketAddress localAddress() {
        return address;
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
    public void setMaxFrameBytes(int maxBytes) {}
}
