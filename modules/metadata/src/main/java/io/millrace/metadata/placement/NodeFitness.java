package io.millrace.metadata.placement;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;

/// How suitable a node is as leader, and for new replicas, best first.
public enum NodeFitness {
    AVAILABLE,

    /// Active, but drained by an operator (`leadership.allowed=false`): it leads only what no other node can lead.
    DRAINED,

    /// About to stop, demoted, or not able to write to its disk.
    RESIGNED,

    /// Fenced, or not registered.
    UNAVAILABLE;

    public static NodeFitness of(ClusterImage image, Node node) {
        return switch (node.state()) {
            case FENCED -> UNAVAILABLE;
            case RESIGNED -> RESIGNED;
            case ACTIVE -> NodeSettings.of(image, node.id()).mayLead() ? AVAILABLE : DRAINED;
        };
    }
}
