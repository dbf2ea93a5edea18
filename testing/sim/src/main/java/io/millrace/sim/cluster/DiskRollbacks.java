package io.millrace.sim.cluster;

import io.millrace.config.OutageSettings;
import io.millrace.sim.host.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Takes snapshots of the volumes of one node, whether it runs or not, and later restores them: all volumes, or
/// one of two. Often all nodes lose power at that moment, so that only restarted replicas can be elected.
///
/// The Raft log goes back too if that cannot lose metadata: all nodes restart, and the voters are the same.
/// The scenario `rollbacks` has the other cases.
final class DiskRollbacks {

    /// Acknowledged records are safe only while elections wait for absent replicas, so they wait to the end.
    static final Map<String, String> SETTINGS = Map.of(OutageSettings.RESTART_WAIT.name(), "3600000");

    private static final int MAX_INTERVAL_MS = 6_000;

    private final List<ClusterNode> nodes;
    private final ClusterNode restored;
    private final Host host;
    private final InvariantChecker invariantChecker;
    private final SplittableRandom random;

    DiskRollbacks(List<ClusterNode> nodes, InvariantChecker invariantChecker, SplittableRandom random) {
        this.nodes = nodes;
        this.restored = nodes.get(random.nextInt(nodes.size()));
        this.host = restored.host();
        this.invariantChecker = invariantChecker;
        this.random = random;
    }

    void start() {
        later(() -> {
            var snapshot = restored.snapshot();
            later(() -> restore(snapshot));
        });
    }

    private void restore(ClusterNode.Snapshot snapshot) {
        start();
        if (!invariantChecker.canLoseDisk(host.number())) return;
        var volumes = new ArrayList<>(List.of(ClusterNode.DATA_DIR, Host.SECOND_DISK));
        if (snapshot.disk().hasDirectory(Host.SECOND_DISK) && random.nextBoolean()) volumes.remove(random.nextInt(2));
        boolean isFullOutage = random.nextInt(3) > 0;
        if (isFullOutage) nodes.forEach(node -> node.host().losePower());
        host.restoreDisk(volumes, snapshot.disk());
        var voters = snapshot.voter().voters();
        boolean hasSameVoters = voters.size() > 1
                && voters.stream()
                        .allMatch(
                                id -> nodes.get(id - 1).voterStorage().voters().equals(voters));
        if (isFullOutage && hasSameVoters && volumes.contains(ClusterNode.DATA_DIR)) restored.restoreMetadata(snapshot);
    }

    private void later(Runnable step) {
        var simulation = host.simulation();
        simulation.eventQueue().schedule(TimeUnit.MILLISECONDS.toNanos(1 + random.nextInt(MAX_INTERVAL_MS)), () -> {
            if (!simulation.isHealed()) step.run();
        });
    }
}
