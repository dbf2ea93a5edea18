package io.millrace.faults;

import io.millrace.checker.Findings;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/// The objects that all [TopicRun]s share.
record RunContext(
        Options options,
        NetworkPartitioner network,
        NodeProcesses nodes,
        ClusterAdmin cluster,
        MetadataOutage metadataOutage,
        Findings findings) {

    static RunContext of(Options options) {
        var network = new NetworkPartitioner(options.namespacePrefix(), options.nodes());
        var nodes = new NodeProcesses(options.target(), options.stateDir(), network, options.nodes());
        var cluster = new ClusterAdmin(network, options.nodes());
        return new RunContext(
                options, network, nodes, cluster, new MetadataOutage(cluster), new Findings(System.nanoTime()));
    }

    /// Prints a line with the time and the load of the machine, and appends it to `rounds.txt`. On a machine
    /// under load, slow recovery may not be the fault of the cluster.
    void log(String line) throws IOException {
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        var timed = "%11s  load %2.0f  %s%n".formatted(findings.time(System.nanoTime()), load, line);
        System.out.print(timed);
        Files.writeString(
                options.outputDir().resolve("rounds.txt"), timed, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
