package io.millrace.quorum;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Tracks for how long the controller has not heard each node, and which feature level the node supports. Every node
/// gets a full session timeout after the controller has started.
///
/// Silence counts only while the controller could have heard a heartbeat ([#onListened]). A silent node that responds
/// to the controller gets a second session timeout: it may still be looking for a new controller, or connecting.
final class NodeSessions {

    /// A node that is silent for longer has missed a heartbeat.
    private static final long OVERDUE_NS = 2 * HeartbeatSender.INTERVAL.toNanos();

    /// @param maxLevel the highest feature level of a cluster that the node supports
    private record Heartbeat(long atNs, int maxLevel) {}

    /// What has happened since the last heartbeat of a node.
    private record Silence(long durationNs, boolean hasResponded) {

        static final Silence NONE = new Silence(0, false);

        boolean hasTimedOut(long timeoutNs) {
            return durationNs > (hasResponded ? 2 * timeoutNs : timeoutNs);
        }
    }

    private final Map<Integer, Heartbeat> lastHeartbeats = new TreeMap<>();
    private final Map<Integer, Silence> silences = new TreeMap<>();
    private final Duration timeout;

    NodeSessions(Duration timeout) {
        this.timeout = timeout;
    }

    void onHeartbeat(int node, int maxLevel, long nowNs) {
        lastHeartbeats.put(node, new Heartbeat(nowNs, maxLevel));
        silences.remove(node);
    }

    /// The controller has been able to receive heartbeats for `durationNs`, until `nowNs`.
    void onListened(ClusterImage image, long durationNs, long nowNs) {
        for (var node : image.nodes()) {
            var last = lastHeartbeats.get(node.id());
            long silentNs = last == null ? durationNs : Math.min(durationNs, nowNs - last.atNs());
            var before = silence(node.id());
            silences.put(node.id(), new Silence(before.durationNs() + silentNs, before.hasResponded()));
        }
    }

    /// A node has responded to a request of the controller.
    void onResponse(int node) {
        var silence = silence(node);
        if (silence.durationNs() > OVERDUE_NS) silences.put(node, new Silence(silence.durationNs(), true));
    }

    private Silence silence(int node) {
        return silences.getOrDefault(node, Silence.NONE);
    }

    /// The unfenced nodes that have missed a heartbeat.
    List<Node> overdue(ClusterImage image) {
        return image.nodes().stream()
                .filter(node -> !node.isFenced() && silence(node.id()).durationNs() > OVERDUE_NS)
                .toList();
    }

    boolean hasResponded(Node node) {
        return silence(node.id()).hasResponded();
    }

    boolean hasTimedOut(Node node) {
        return silence(node.id()).hasTimedOut(timeout.toNanos());
    }

    /// Whether an unfenced node was not heard since a time: it may have died. That includes nodes that this
    /// controller has never heard, since they may have died before it started.
    boolean hasSilentNode(ClusterImage image, long sinceNs) {
        return image.nodes().stream().anyMatch(node -> !node.isFenced() && !wasHeard(node, sinceNs));
    }

    boolean wasHeard(Node node, long sinceNs) {
        var last = lastHeartbeats.get(node.id());
        return last != null && last.atNs() - sinceNs >= 0;
    }

    /// The highest feature level that each node supports, by node id. Nodes without a session are missing.
    Map<Integer, Integer> maxLevels() {
        var levels = new TreeMap<Integer, Integer>();
        lastHeartbeats.forEach((node, heartbeat) -> {
            if (!silence(node).hasTimedOut(timeout.toNanos())) levels.put(node, heartbeat.maxLevel());
        });
        return levels;
    }
}
