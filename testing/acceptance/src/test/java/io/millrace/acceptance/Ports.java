package io.millrace.acceptance;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/// Finds free ports for brokers. They are below the ephemeral port range, so that no outgoing connection takes the
/// port of a broker while it restarts.
final class Ports {

    private static final int FIRST = 20_000;
    private static final int END = 32_000;
    private static final Set<Integer> RESERVED = new HashSet<>();

    private Ports() {}

    /// A free port of the loopback address. No port is returned twice in a run.
    static int free() {
        return free(List.of(0));
    }

    /// A port for which all ports at these distances from it are free, and reserves them. Distance 0 is the port
    /// itself.
    static synchronized int free(List<Integer> distances) {
        for (int tries = 0; tries < 1_000; tries++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, END);
            var all = distances.stream().map(distance -> port + distance).toList();
            if (all.stream().allMatch(one -> !RESERVED.contains(one) && isFree(one))) {
                RESERVED.addAll(all);
                return port;
            }
        }
        throw new IllegalStateException("no free port between " + FIRST + " and " + END);
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
