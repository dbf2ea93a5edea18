package io.millrace.sim.cluster;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.store.SimObjectStore;
import io.millrace.tiering.access.TieringConfig;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Checks every few milliseconds that the downloads in a node's memory and the cache on its disk are within their
/// limits (O9).
final class TieringResources {

    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /// A node downloads twelve chunks at a time, which may be half as large again as their nominal size.
    private static final int MAX_CHUNKS_IN_MEMORY = 18;

    /// The end of an upload is read back, which is no download.
    private static final int READ_BACK_BYTES = 64;

    /// No simulated client sends a larger batch.
    private static final int MAX_BATCH_BYTES = 1_000;

    private final SimulationContext simulation;
    private final List<ClusterNode> nodes;
    private final TieringConfig config;

    TieringResources(SimulationContext simulation, List<ClusterNode> nodes, TieringConfig config) {
        this.simulation = simulation;
        this.nodes = nodes;
        this.config = config;
    }

    void start() {
        for (var node : nodes) {
            var process = node.runningProcess();
            var store = process == null ? null : process.objectStore();
            if (process != null && store != null)
                check(node, store, process.process().loops().size());
        }
        simulation.eventQueue().schedule(INTERVAL_NS, this::start);
    }

    /// Each loop may exceed its share by one chunk, and writes one object when it compacts.
    private void check(ClusterNode node, SimObjectStore store, int loops) {
        var sizes = config.sizes();
        long downloadBytes = 0;
        for (var range : store.downloads())
            if (StoredLog.hasBatches(range.key()) && range.lengthBytes() > READ_BACK_BYTES)
                downloadBytes += range.lengthBytes();
        if (downloadBytes > (long) MAX_CHUNKS_IN_MEMORY * sizes.chunkBytes() + (long) loops * MAX_BATCH_BYTES)
            throw new InvariantViolation(
                    "O9", "node %d downloads %s at once, with %s".formatted(node.id(), store.downloads(), sizes));
        long fileBytes = node.host().disk().openBytes(".scratch");
        long excessBytes = (long) loops * (sizes.chunkBytes() + sizes.objectBytes() + 2 * MAX_BATCH_BYTES);
        if (fileBytes > config.limits().cacheBytes() + excessBytes)
            throw new InvariantViolation(
                    "O9",
                    "node %d has %d bytes of downloads on its disk, with %s".formatted(node.id(), fileBytes, config));
    }
}
