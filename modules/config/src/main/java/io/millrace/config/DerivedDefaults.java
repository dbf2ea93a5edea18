package io.millrace.config;

import java.util.Map;

/// Computes the defaults that depend on the machine and the cluster. They form the lowest layer of the
/// configuration.
public final class DerivedDefaults {

    /// The machine and the cluster that a server runs in.
    ///
    /// @param cores        the number of processors available, at least 1
    /// @param maxHeapBytes the maximum heap size
    /// @param openFiles    the limit of open files and sockets; 0 when unknown
    /// @param loopbackOnly whether the server can be reached from this machine only
    /// @param nodeCount    the number of nodes in the cluster that take replicas, at least 1
    public record HostResources(int cores, long maxHeapBytes, long openFiles, boolean loopbackOnly, int nodeCount) {

        /// For settings whose defaults do not depend on the machine.
        public static final HostResources SMALLEST = new HostResources(1, 1, 0, true, 1);

        public HostResources {
            if (cores < 1 || nodeCount < 1 || maxHeapBytes < 1 || openFiles < 0)
                throw new IllegalArgumentException(
                        "invalid host resources: cores %d, maximum heap %d, open files %d, nodes %d"
                                .formatted(cores, maxHeapBytes, openFiles, nodeCount));
        }

        /// The same machine in a cluster of `count` nodes.
        HostResources withNodeCount(int count) {
            return count == nodeCount ? this : new HostResources(cores, maxHeapBytes, openFiles, loopbackOnly, count);
        }
    }

    private static final long MIN_QUEUED_BYTES = 16L << 20;

    private DerivedDefaults() {}

    /// The defaults that are derived from the machine and the cluster, by name.
    public static Map<String, String> of(HostResources host) {
        int replicas = Math.min(3, host.nodeCount);
        boolean isLocalSingleNode = host.nodeCount == 1 && host.loopbackOnly;
        long connections = host.openFiles == 0 ? 10_000 : Math.clamp(host.openFiles / 2, 1, 10_000);
        return Map.ofEntries(
                Map.entry(ServerSettings.NETWORK_THREADS.name(), text(Math.min(1024, host.cores))),
                Map.entry(ServerSettings.IO_THREADS.name(), text(Math.clamp(host.cores, 2, 8))),
                Map.entry(
                        ServerSettings.QUEUED_MAX_BYTES.name(),
                        text(Math.max(MIN_QUEUED_BYTES, host.maxHeapBytes / 10))),
                Map.entry(ServerSettings.MAX_CONNECTIONS.name(), text(connections)),
                Map.entry(ServerSettings.MAX_CONNECTIONS_PER_IP.name(), text(Math.max(1, connections * 9 / 10))),
                Map.entry(ServerSettings.REPLICATION_FACTOR.name(), text(replicas)),
                Map.entry(CoordinatorSettings.OFFSETS_REPLICATION.name(), text(replicas)),
                Map.entry(CoordinatorSettings.TRANSACTION_REPLICATION.name(), text(replicas)),
                Map.entry(CoordinatorSettings.TRANSACTION_MIN_ISR.name(), text(replicas < 3 ? 1 : 2)),
                Map.entry(CoordinatorSettings.SHARE_REPLICATION.name(), text(replicas)),
                Map.entry(CoordinatorSettings.SHARE_MIN_ISR.name(), text(replicas < 3 ? 1 : 2)),
                Map.entry(CoordinatorSettings.GROUP_INITIAL_DELAY_MS.name(), text(isLocalSingleNode ? 0 : 500)));
    }

    private static String text(long number) {
        return Long.toString(number);
    }
}
