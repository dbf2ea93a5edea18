package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/// A port that refuses connections until its test listens there. The system gives it to no other test meanwhile.
final class ReservedPort implements AutoCloseable {

    private final Socket portHolder = new Socket();

    ReservedPort() {
        try {
            portHolder.setReuseAddress(true);
            portHolder.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    HostPort address() {
        return new HostPort("127.0.0.1", portHolder.getLocalPort());
    }

    @Override
    public void close() throws IOException {
        portHolder.close();
    }
}
