package io.millrace.net;

import java.net.InetSocketAddress;

/// A listening server socket; closing it closes its connections too.
public interface Listener extends AutoCloseable {

    /// The bound address, with the actual port.
    InetSocketAddress address();

    /// Stops accepting and closes the listener's connections. Returns when that is done, except on a loop thread,
    /// where it returns at once. A second call does nothing.
    @Override
    void close();
}
