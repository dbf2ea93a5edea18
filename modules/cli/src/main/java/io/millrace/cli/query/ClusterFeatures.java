package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;

/// The feature levels of a cluster.
///
/// @param levels        the current levels by name
/// @param clusterLevels the feature level of Millrace itself; empty if the node runs a release without it
public record ClusterFeatures(Map<String, Short> levels, Optional<ClusterLevels> clusterLevels) {

    /// The name of the feature whose level rises with an upgrade.
    public static final String CLUSTER_LEVEL = "millrace.version";

    /// The feature level from which on replicas can be moved.
    public static final int REASSIGNMENT_LEVEL = 2;

    /// The feature level from which on a cluster can have ACLs, and its nodes enforce them.
    public static final int ACCESS_CONTROL_LEVEL = 3;

    /// @param current   the level of the cluster
    /// @param supported the highest level that the release of the node supports
    public record ClusterLevels(int current, int supported) {

        public boolean canRise() {
            return current < supported;
        }
    }

    public static ClusterFeatures describe(Admin admin) throws Exception {
        var metadata = AdminCommand.await(admin.describeFeatures().featureMetadata());
        var levels = new TreeMap<String, Short>();
        metadata.finalizedFeatures().forEach((name, range) -> levels.put(name, range.maxVersionLevel()));
        var current = levels.get(CLUSTER_LEVEL);
        var supported = metadata.supportedFeatures().get(CLUSTER_LEVEL);
        return new ClusterFeatures(
                levels,
                current == null || supported == null
                        ? Optional.empty()
                        : Optional.of(new ClusterLevels(current, supported.maxVersion())));
    }
}
