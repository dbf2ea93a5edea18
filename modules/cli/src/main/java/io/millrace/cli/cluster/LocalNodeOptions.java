package io.millrace.cli.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.function.IntPredicate;

/// Chooses the options with which a new node does not conflict with the other nodes and programs on this machine.
final class LocalNodeOptions {

    private static final int CLIENT_PORT = 9092;
    private static final int HTTP_PORT = 9644;

    /// Ports of a node: one for clients, and the next one for other nodes.
    private static final int PORTS_PER_NODE = 2;

    private static final int MAX_PORT = 65_535;

    private LocalNodeOptions() {}

    /// Nodes may have been removed, so their number does not show what is free. This continues after the highest
    /// node id and port, and skips existing directories and ports that are in use.
    ///
    /// @param nodes      HOST:PORT of each node for other nodes, by node id
    /// @param isLoopback whether the nodes are reachable from this machine only
    /// @param isFree     whether no program listens on a port
    static String choose(SortedMap<Integer, String> nodes, boolean isLoopback, IntPredicate isFree) {
        int last = nodes.lastKey();
        while (Files.exists(Path.of("data-" + (last + 1)))) last++;
        int port = CLIENT_PORT + PORTS_PER_NODE * last;
        for (var address : nodes.values()) {
            port = Math.max(port, Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)) + 1);
        }
        while (port + 1 < MAX_PORT && !(isFree.test(port) && isFree.test(port + 1))) port += PORTS_PER_NODE;
        int httpPort = HTTP_PORT + last;
        while (httpPort < MAX_PORT && (!isFree.test(httpPort) || httpPort == port || httpPort == port + 1)) httpPort++;
        return "--data data-%d --listen %s:%d --http 127.0.0.1:%d"
                .formatted(last + 1, isLoopback ? "127.0.0.1" : "0.0.0.0", port, httpPort);
    }

    /// Whether no program on this machine listens on `port`, on any address.
    static boolean isFree(int port) {
        try (var socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(port));
            return true;
        } catch (IOException _) {
            return false; // the port is in use
        }
    }
}
