package io.millrace.node.cluster;

import io.millrace.config.ConfigKey;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ConfigCommand;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The `min.insync.replicas` that this process was started with. All nodes must use one value, so only the
/// metadata counts. A new cluster takes it as its default; in an existing cluster, that could stop writes.
record ConfiguredMinInSync(int replicas) {

    private static final ConfigKey<Integer> KEY = TopicSettings.MIN_INSYNC_REPLICAS;

    /// Empty if the settings do not have it.
    static Optional<ConfiguredMinInSync> of(Map<String, String> settings) {
        return Optional.ofNullable(settings.get(KEY.name())).map(KEY::parse).map(ConfiguredMinInSync::new);
    }

    /// The command that makes it the default, if the cluster is new. A joining node counts too: the first node may
    /// be a controller, whose settings say nothing about topics.
    Optional<ControllerCommand> adoption(ClusterImage image, boolean isFirstStart) {
        if (!isFirstStart || !image.topics().isEmpty() || ofCluster(image).isPresent()) return Optional.empty();
        var edit = new ConfigCommand.ConfigEdit(KEY.name(), ConfigCommand.Op.SET, Integer.toString(replicas));
        var edits = new ConfigCommand.ConfigEdits(ConfigResource.ALL_BROKERS, List.of(edit));
        return Optional.of(new ConfigCommand.AlterConfigs(List.of(edits), false));
    }

    /// What the cluster uses instead, and how to change that; empty if it uses this value.
    Optional<String> explainDifference(ClusterImage image) {
        var current = ofCluster(image);
        if (current.equals(Optional.of(this))) return Optional.empty();
        var used = current.map(other -> Integer.toString(other.replicas)).orElse("1 of 2 replicas, 2 of 3, or 3 of 5");
        return Optional.of(("%s=%d is not applied, because the cluster exists already, and its default is %s;"
                        + " to apply it: millrace config set %1$s=%2$d --broker default")
                .formatted(KEY.name(), replicas, used));
    }

    private static Optional<ConfiguredMinInSync> ofCluster(ClusterImage image) {
        return of(image.config(ConfigResource.ALL_BROKERS));
    }
}
