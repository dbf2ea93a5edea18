package io.millrace.quorum;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Tracks when the controller received the last heartbeat of each node, and which feature level the node supports.
/// Every node gets a full session timeout after the controller has started.
final class NodeSessions {

    private final long startedNs;
    private final Map<Integer, Heartbeat> lastHeartbeats = new TreeMap<>();

    /// @param maxLevel the highest feature level of a cluster that the node supports
    private record Heartbeat(long atNs, int maxLevel) {

        private boolean hasTimedOut(long nowNs) {
            return nowNs - atNs > Quorum.SESSION_TIMEOUT.toNanos();
        }
    }

    NodeSessions(long startedNs) {
        this.startedNs = startedNs;
    }

    void onHeartbeat(int node, int maxLevel, long nowNs) {
        lastHeartbeats.put(node, new Heartbeat(nowNs, maxLevel));
    }

    /// The unfenced nodes whose session has timed out.
    List<Node> expired(ClusterImage image, long nowNs) {
        return image.nodes().stream()
                .filter(node -> !node.isFenced() && last(node).hasTimedOut(nowNs))
                .toList();
    }

    /// Whether an unfenced node was not heard since a time: it may have died. That includes nodes that this
    /// controller has never heard, since they may have died before it started.
    boolean hasSilentNode(ClusterImage image, long sinceNs) {
        return image.nodes().stream().anyMatch(node -> !node.isFenced() && !wasHeard(node, sinceNs));
    }

    private boolean wasHeard(Node node, long sinceNs) {
        var last = lastHeartbeats.get(node.id());
        return last != null && last.atNs() - sinceNs >= 0;
    }

    private Heartbeat last(Node node) {
        return lastHeartbeats.getOrDefault(node.id(), new Heartbeat(startedNs, 0));
    }

    /// The highest feature level that each node supports, by node id. Nodes without a session are missing.
    Map<Integer, Integer> maxLevels(long nowNs) {
        var levels = new TreeMap<Integer, Integer>();
        lastHeartbeats.forEach((node, heartbeat) -> {
            if (!heartbeat.hasTimedOut(nowNs)) levels.put(node, heartbeat.maxLevel());
        });
        return levels;
    }
}
