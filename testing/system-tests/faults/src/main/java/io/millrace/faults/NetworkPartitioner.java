package io.millrace.faults;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Creates network partitions between nodes and clients. Each node, numbered from 1, runs in its own network
/// namespace, and so do the clients, which are number 0.
///
/// Packets are dropped by the receiver, so the sender gets no error.
final class NetworkPartitioner {

    static final int CLIENTS = 0;

    private final String prefix;
    private final int nodes;

    /// @param prefix the start of the namespace names; the number follows
    NetworkPartitioner(String prefix, int nodes) {
        this.prefix = prefix;
        this.nodes = nodes;
    }

    static String host(int number) {
        return "10.77.0." + (number == CLIENTS ? 100 : number);
    }

    /// The bootstrap servers for clients.
    String bootstrapServers() {
        var all = new ArrayList<String>();
        for (int node = 1; node <= nodes; node++) all.add(host(node) + ":9092");
        return String.join(",", all);
    }

    /// The command prefix that runs a command in a namespace. The process id stays the same.
    List<String> commandPrefix(int number) {
        return List.of("nsenter", "--net=/run/netns/" + prefix + number);
    }

    /// Drops all packets from `from` to `to`.
    void drop(int from, int to) throws IOException, InterruptedException {
        iptables(to, "-A", "INPUT", "-s", host(from), "-j", "DROP");
    }

    /// Heals all network partitions.
    void heal() throws IOException, InterruptedException {
        for (int number = 0; number <= nodes; number++) iptables(number, "-F", "INPUT");
    }

    /// Whether any packet was dropped.
    boolean hasDroppedPackets() throws IOException, InterruptedException {
        for (int number = 0; number <= nodes; number++) {
            var rules =
                    iptables(number, "-L", "INPUT", "-v", "-x", "-n").lines().skip(2);
            if (rules.anyMatch(rule -> !rule.strip().startsWith("0 "))) return true;
        }
        return false;
    }

    private String iptables(int number, String... rule) throws IOException, InterruptedException {
        var command = new ArrayList<>(commandPrefix(number));
        command.addAll(List.of("iptables", "-w"));
        command.addAll(List.of(rule));
        return Shell.run(command);
    }
}
