package io.millrace.net;

import java.io.IOException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Map;
import jdk.net.ExtendedSocketOptions;

/// TCP keep-alive of outbound connections. It closes a connection whose other host has lost power, also if that host
/// runs again: it has no reason to send anything on a connection that it does not know. A request would otherwise wait
/// for its whole timeout. Most systems send the first probe after two hours.
final class KeepAlive {

    /// Seconds, except for the number of probes without an answer after which the connection is closed.
    private static final Map<SocketOption<Integer>, Integer> LIMITS = Map.of(
            ExtendedSocketOptions.TCP_KEEPIDLE, 5,
            ExtendedSocketOptions.TCP_KEEPINTERVAL, 2,
            ExtendedSocketOptions.TCP_KEEPCOUNT, 3);

    private KeepAlive() {}

    static void enable(SocketChannel socket) throws IOException {
        socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        for (var limit : LIMITS.entrySet())
            if (socket.supportedOptions().contains(limit.getKey())) socket.setOption(limit.getKey(), limit.getValue());
    }
}
