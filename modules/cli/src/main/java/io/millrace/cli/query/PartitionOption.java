package io.millrace.cli.query;

import java.util.LinkedHashSet;
import java.util.Set;
import picocli.CommandLine.Option;

/// `--partition N`: selects partitions of the topic that a command is about.
public final class PartitionOption {

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Only this partition. May be repeated. Default: all.")
    private Set<Integer> partitions = new LinkedHashSet<>();

    public boolean selects(int partition) {
        return partitions.isEmpty() || partitions.contains(partition);
    }

    /// Empty for all.
    public Set<Integer> partitions() {
        return partitions;
    }
}
