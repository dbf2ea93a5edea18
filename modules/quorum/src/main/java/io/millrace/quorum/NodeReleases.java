package io.millrace.quorum;

import io.millrace.metadata.controller.VoterSelection.Releases;
import io.millrace.quorum.QuorumMessages.HeartbeatRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Remembers which nodes run an older release, according to their heartbeats. Runs on the quorum loop.
final class NodeReleases {

    private final Map<Integer, Boolean> isOlderByNode = new HashMap<>();

    void onHeartbeat(HeartbeatRequest heartbeat) {
        if (heartbeat.isReady() && !heartbeat.hasStoreFailed())
            isOlderByNode.put(heartbeat.node(), heartbeat.isOlderRelease());
    }

    Releases of(List<Integer> nodes) {
        if (nodes.stream().anyMatch(node -> isOlderByNode.getOrDefault(node, false))) return Releases.SOME_OLDER;
        return isOlderByNode.keySet().containsAll(nodes) ? Releases.ALL_UPGRADED : Releases.UNKNOWN;
    }
}
