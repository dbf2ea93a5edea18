package io.millrace.metadata.controller;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.PartitionState;
import java.util.List;

/// Precautions for a cluster of several nodes with one voter. Whenever that voter starts, its disk may be from a
/// snapshot, and no other voter can tell it (docs/decisions/0066).
public final class SingleVoter {

    private SingleVoter() {}

    /// The state after a new process of the only voter has registered: it skips all epochs that other nodes may know.
    static PartitionState onRegistered(PartitionState state, long nowMs) {
        boolean mayBeKnown = !state.awaitsLeaderAfterRecovery();
        return mayBeKnown ? SkippedEpochs.skip(state, SkippedEpochs.clockSeconds(nowMs)) : state;
    }

    /// Whether the `current` image of a controller is behind an image that it has sent before. With more voters, that
    /// could also be a deposed controller.
    public static boolean hasGoneBack(ClusterImage own, ClusterImage current, int controller) {
        return isOnlyVoter(own, controller)
                && current.properties().voters().equals(List.of(controller))
                && current.index() < own.index();
    }

    static boolean isOnlyVoter(ClusterImage image, int node) {
        return image.properties().voters().equals(List.of(node))
                && image.nodes().size() > 1
                && image.level().includes(ClusterLevel.VERIFIED_REPLICAS);
    }
}
