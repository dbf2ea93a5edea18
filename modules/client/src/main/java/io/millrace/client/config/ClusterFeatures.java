package io.millrace.client.config;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.metadata.image.ClusterLevel;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.requests.ApiVersionsRequest;

/// The feature levels of a cluster.
///
/// @param levels        the current levels by name
/// @param clusterLevels the feature level of Millrace itself; empty if the node runs a release without it
public record ClusterFeatures(Map<String, Short> levels, Optional<ClusterLevels> clusterLevels) {

    /// The feature level from which on replicas can be moved.
    public static final int REASSIGNMENT_LEVEL = 2;

    /// The feature level from which on a cluster can have ACLs, and its nodes enforce them.
    public static final int ACCESS_CONTROL_LEVEL = 3;

    /// The feature level from which on every controller knows `RecoverPartitions`.
    public static final int RECOVERY_LEVEL = 11;

    /// @param current   the level of the cluster
    /// @param supported the highest level that the release of the node supports
    public record ClusterLevels(int current, int supported) {

        public boolean canRise() {
            return current < supported;
        }
    }

    /// Whether the cluster is known to have this feature level or a higher level.
    public boolean includes(int level) {
        return clusterLevels.isPresent() && clusterLevels.get().current() >= level;
    }

    public static ClusterFeatures describe(RequestSender kafka) throws IOException, InterruptedException {
        var response =
                kafka.send(Call.of(new ApiVersionsRequest.Builder().build().data()));
        ClientException.check(response.errorCode(), null, "the features");
        var levels = new TreeMap<String, Short>();
        for (var feature : response.finalizedFeatures()) levels.put(feature.name(), feature.maxVersionLevel());
        var current = levels.get(ClusterLevel.FEATURE);
        var supported = response.supportedFeatures().find(ClusterLevel.FEATURE);
        return new ClusterFeatures(
                levels,
                current == null || supported == null
                        ? Optional.empty()
                        : Optional.of(new ClusterLevels(current, supported.maxVersion())));
    }
}
