package io.millrace.sim.cluster;

import io.millrace.config.ConfigValues;
import io.millrace.config.LayeredServerConfig;
import io.millrace.metadata.controller.KafkaConfigSchema;
import io.millrace.rpc.ClusterKey;
import io.millrace.sim.host.Host;
import io.millrace.sim.store.SimBucket;
import io.millrace.sim.workload.Timers;
import io.millrace.tiering.access.TieringConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The settings that all nodes of a cluster share.
///
/// @param key    the shared secret with which nodes authenticate to each other
/// @param layers the server settings
/// @param loops  the number of event loops of each process
/// @param disks  the number of disks of each node, 1 or 2
/// @param timers after how long the coordinators let things expire
/// @param store  the object store; null for none
record NodeSettings(
        ClusterKey key,
        LayeredServerConfig layers,
        int loops,
        int disks,
        Timers timers,
        @Nullable Store store) {

    /// Members of share groups may have records for so short a time that many locks expire in a run.
    private static final Map<String, String> SHORT_LOCKS = Map.of("group.share.min.record.lock.duration.ms", "1000");

    /// The object store of a cluster, and how its nodes use it.
    ///
    /// @param generation the number of recoveries of the quorum
    record Store(SimBucket bucket, TieringConfig config, int generation) {

        /// With these server settings, all topics are tiered.
        static final Map<String, String> SETTINGS =
                Map.of("object.store.url", "s3://simulated", "log.remote.storage.enable", "true");

        Store(SimBucket bucket, TieringConfig config) {
            this(bucket, config, 0);
        }
    }

    /// Nodes with one disk and no object store.
    NodeSettings(ClusterKey key, LayeredServerConfig layers, int loops) {
        this(key, layers, loops, 1, Timers.LONG, null);
    }

    KafkaConfigSchema configSchema() {
        var known = new TreeMap<>(SHORT_LOCKS);
        if (store != null) known.putAll(Store.SETTINGS);
        return new KafkaConfigSchema(ConfigValues.of(known));
    }

    List<Path> logDirs() {
        return disks == 1 ? List.of(ClusterNode.DATA_DIR) : List.of(ClusterNode.DATA_DIR, Host.SECOND_DISK);
    }
}
