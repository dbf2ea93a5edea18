package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.config.ServerSettings;
import io.millrace.node.startup.NodeConfig;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the listed address that leads to this process, where the settings do not show it: its name was published
/// late, or it is that of a proxy or a NAT. Runs on the main thread.
///
/// Invariant: two nodes do not take the first address for their own, since each would found a cluster. So the
/// result holds for one round of [ClusterSearch] only.
///
/// @param own what this process answers
record SelfRecognition(NodeConfig config, PeerAnswer.Empty own, Probe probe) {

    /// A load balancer of two nodes passes as one of them once in a million rounds.
    private static final int CONFIRMATIONS = 20;

    /// Asks an address over a new connection.
    @FunctionalInterface
    interface Probe {

        Collection<PeerAnswer> ask(HostPort address) throws InterruptedException;
    }

    /// @param answers   in the order of the list
    /// @param unchanged for how long the answers have been the same
    Optional<HostPort> find(Map<HostPort, PeerAnswer> answers, Duration unchanged) {
        if (config.values().get(ServerSettings.PROCESS_ROLES).equals(List.of("broker"))) return Optional.empty();
        // a node that has another address may have been reached by an outdated name, whose owner goes first
        if (config.hasAdvertisedClusterAddress() && unchanged.compareTo(Formation.SILENCE) < 0) return Optional.empty();
        // A single address of another machine may be a load balancer that sends each node back to itself.
        return answers.keySet().stream()
                .filter(address -> own.equals(answers.get(address)))
                .filter(address -> answers.size() > 1 || PeerList.isLocal(address))
                .findFirst();
    }

    /// Whether an address also leads elsewhere, as that of a load balancer does.
    boolean isShared(HostPort address) throws InterruptedException {
        for (int i = 0; i < CONFIRMATIONS; i++) if (!probe.ask(address).contains(own)) return true;
        return false;
    }
}
