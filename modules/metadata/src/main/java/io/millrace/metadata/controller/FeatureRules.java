package io.millrace.metadata.controller;

import io.millrace.metadata.command.ClusterCommand.FeatureUpdate;
import io.millrace.metadata.command.ClusterCommand.UpdateFeatures;
import io.millrace.metadata.command.ClusterCommand.UpgradeType;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.history.Forks;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.SupportedFeature;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides changes of feature levels. Either all updates of a command are applied, or none.
///
/// Invariant: the level of the cluster never falls, and only rises to one that every registered node supports. So
/// no node ever gets a metadata record that it cannot read.
final class FeatureRules {

    private FeatureRules() {}

    static ControllerResult update(ClusterImage image, UpdateFeatures command, long nowMs) {
        var records = new ArrayList<MetadataRecord>();
        for (var update : command.updates()) {
            var invalid = validate(image, update);
            if (invalid != null) return ControllerResult.responseOnly(invalidUpdate(update, invalid));
            if (!update.feature().equals(ClusterLevel.FEATURE)
                    || update.level() == image.level().number()) continue;
            var refused = validateNodes(image, command.maxLevels(), update.level());
            if (refused != null) return ControllerResult.responseOnly(refused);
            records.add(new FeatureLevelSet(update.feature(), (short) update.level()));
            if (ClusterLevel.of(update.level()).includes(ClusterLevel.RECORDED_HISTORY) && !History.isRecorded(image))
                records.add(Forks.first(image, nowMs));
        }
        return new ControllerResult(command.validateOnly() ? List.of() : records, new Done());
    }

    /// Why the release of the controller does not allow the update, in the words of Kafka; null if it does.
    private static @Nullable String validate(ClusterImage image, FeatureUpdate update) {
        int level = update.level();
        if (update.type() == UpgradeType.UNKNOWN) return "The controller does not support the given upgrade type.";
        if (level < 0) return "A feature version cannot be less than 0.";
        var feature = SupportedFeature.find(update.feature()).orElse(null);
        if (feature == null)
            return level == 0
                    ? "Feature " + update.feature() + " not found."
                    : "The controller does not support this feature.";
        if (!feature.supports(level))
            return "The controller only supports versions %d-%d".formatted(feature.min(), feature.max());
        int current = feature.levelIn(image);
        if (level > current && update.type() != UpgradeType.UPGRADE) return "Can't downgrade to a newer version.";
        if (level > current && !update.feature().equals(ClusterLevel.FEATURE))
            return "It rises with the level of the cluster: type `millrace cluster upgrade`.";
        if (level >= current) return null;
        return update.type() == UpgradeType.UPGRADE
                ? "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade."
                : "Can't downgrade the version of this feature: older releases cannot read the metadata of this cluster any more.";
    }

    private static Refused invalidUpdate(FeatureUpdate update, String why) {
        return new Refused(
                Errors.INVALID_UPDATE_VERSION,
                "The update failed for all features since the following feature had an error: Invalid update version %d for feature %s. %s"
                        .formatted(update.level(), update.feature(), why));
    }

    /// The refusal that names all nodes which are not known to support `level`; null if there are none.
    ///
    /// @param maxLevels see [UpdateFeatures#maxLevels()]
    private static @Nullable Refused validateNodes(ClusterImage image, Map<Integer, Integer> maxLevels, int level) {
        var obstacles = new ArrayList<String>();
        var nodes =
                image.nodes().stream().sorted(Comparator.comparingInt(Node::id)).toList();
        for (var node : nodes) {
            var maxLevel = maxLevels.get(node.id());
            if (maxLevel == null && !node.isFenced())
                return new Refused(
                        Errors.NOT_CONTROLLER,
                        "The controller has not heard from node " + node.id() + " yet; try again.");
            if (maxLevel == null)
                obstacles.add(
                        "Node %1$d is not running: start it with the new release, or remove it permanently with 'millrace node remove %1$d'."
                                .formatted(node.id()));
            else if (maxLevel < level)
                obstacles.add("Node %d runs an older release: restart it with the new one.".formatted(node.id()));
        }
        if (obstacles.isEmpty()) return null;
        return new Refused(
                Errors.INVALID_UPDATE_VERSION,
                "The cluster can only be upgraded when all nodes run the new release. " + String.join(" ", obstacles));
    }
}
