package io.millrace.metadata.command;

import io.millrace.model.InsertionOrdered;
import java.util.List;
import java.util.Map;

/// A request to the controller that concerns the cluster as a whole: its metadata log, features and producer ids.
public sealed interface ClusterCommand extends ControllerCommand {

    /// Creates the cluster; rejected if it exists already. Response: [ControllerResponse.Done].
    record CreateCluster(String clusterId) implements ClusterCommand {}

    /// Sets the voters of the metadata quorum; see `VoterSelection`. Response: [ControllerResponse.Done].
    record SetVoters(List<Integer> voters) implements ClusterCommand {

        public SetVoters {
            voters = List.copyOf(voters);
        }
    }

    /// Writes the hash of the image to the metadata log, so that every node can verify its own image. Response:
    /// [ControllerResponse.Done].
    record HashImage() implements ClusterCommand {}

    /// Allocates a block of unused producer ids to a node. Response: [ControllerResponse.ProducerIds].
    record AllocateProducerIds(int node) implements ClusterCommand {}

    /// Changes the levels of features: all of them, or none. Response: [ControllerResponse.Done].
    ///
    /// @param validateOnly return the result without changing anything
    /// @param maxLevels    the highest level of the cluster that each running node supports, by node id. Only the
    ///                     controller knows them, and adds them
    record UpdateFeatures(List<FeatureUpdate> updates, boolean validateOnly, Map<Integer, Integer> maxLevels)
            implements ClusterCommand {

        public UpdateFeatures {
            updates = List.copyOf(updates);
            maxLevels = InsertionOrdered.copyOf(maxLevels);
        }

        public UpdateFeatures(List<FeatureUpdate> updates, boolean validateOnly) {
            this(updates, validateOnly, Map.of());
        }

        /// See [#maxLevels].
        public UpdateFeatures withMaxLevels(Map<Integer, Integer> maxLevels) {
            return new UpdateFeatures(updates, validateOnly, maxLevels);
        }
    }

    /// @param level the new level; 0 turns the feature off
    record FeatureUpdate(String feature, int level, UpgradeType type) {}

    /// The direction in which a feature level may be changed, as in Kafka's UpdateFeatures.
    enum UpgradeType {
        UNKNOWN,
        UPGRADE,
        SAFE_DOWNGRADE,
        UNSAFE_DOWNGRADE
    }
}
