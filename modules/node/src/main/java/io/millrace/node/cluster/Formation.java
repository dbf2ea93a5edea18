package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.model.Result;
import io.millrace.tiering.backup.StoredBackups;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Decides how a node without data gets its cluster. [ClusterSearch] collects the evidence.
///
/// Invariant: only the first node of a list founds a cluster, and never while there is a sign of an existing cluster.
///
/// @param needsMajority whether most listed nodes must be known to be empty before a cluster is founded
/// @param isRestore     whether a new cluster begins with a backup. It takes the store over, so all nodes must be
///                      known to be empty
record Formation(PeerList peers, boolean needsMajority, boolean isRestore) {

    /// For how long silent nodes are awaited, since they may have the cluster. Longer than a failed look-up of a
    /// host name is cached.
    static final Duration SILENCE = Duration.ofSeconds(20);

    sealed interface Decision {}

    /// @param isConfirmed whether there are other listed nodes, and all of them are known to be empty
    record Found(boolean isConfirmed) implements Decision {}

    record Restore() implements Decision {}

    record Join(HostPort member) implements Decision {}

    record Wait(String reason) implements Decision {}

    record Refuse(String reason) implements Decision {}

    /// @param answers   of the other listed nodes, in the order of the list
    /// @param unchanged for how long the answers have been the same
    /// @param conflict  says which cluster has looked for its node at this address, if any
    Decision decide(Map<HostPort, PeerAnswer> answers, Duration unchanged, Optional<String> conflict) {
        var clusters = new TreeMap<String, HostPort>();
        var empty = new HashSet<PeerAnswer.Empty>();
        var obstacles = new ArrayList<String>();
        var silent = new ArrayList<HostPort>();
        answers.forEach((address, answer) -> {
            switch (answer) {
                case PeerAnswer.Member member -> clusters.putIfAbsent(member.clusterId(), address);
                case PeerAnswer.Empty node -> empty.add(node);
                case PeerAnswer.Busy _ -> obstacles.add("the node at %s is starting or stopping".formatted(address));
                case PeerAnswer.Stranger(var reason) -> obstacles.add(reason);
                case PeerAnswer.Silent _ -> silent.add(address);
            }
        });
        if (clusters.size() > 1)
            return new Wait("the listed nodes belong to several clusters, %s: stop the nodes of the wrong cluster"
                    .formatted(clusters));
        if (clusters.size() == 1) return new Join(clusters.firstEntry().getValue());
        if (peers.hasOthers()) {
            var founder = founder(empty);
            if (answers.get(founder) instanceof PeerAnswer.Stranger(var reason))
                return new Refuse("cannot join the cluster at %s: %s".formatted(founder, reason));
            if (!founder.equals(peers.self()))
                return new Wait("no listed node has shown a cluster, and only %s may begin one".formatted(founder));
        }
        if (!obstacles.isEmpty()) return new Wait(obstacles.getFirst());
        boolean areAllEmpty = empty.size() == answers.size();
        boolean areEnoughEmpty =
                !needsMajority || 2 * (empty.size() + 1) > peers.addresses().size();
        if (!areAllEmpty && (isRestore || !areEnoughEmpty || unchanged.compareTo(SILENCE) < 0))
            return new Wait("no node responds at %s, and they may have a cluster".formatted(silent));
        if (conflict.isPresent()) return new Refuse(conflict.get());
        return isRestore ? new Restore() : new Found(areAllEmpty && peers.hasOthers());
    }

    /// The same rules for a node that has found its address in the list.
    Formation at(HostPort self) {
        return new Formation(new PeerList(peers.addresses(), self), needsMajority, isRestore);
    }

    /// An empty cluster must not take the place of the cluster whose backups are in its object store.
    static Decision decide(Found found, Result<StoredBackups.Contents> store) {
        return switch (store) {
            case Result.Failed<StoredBackups.Contents>(var failure) ->
                new Wait("the object store may have a cluster, and cannot be read: " + failure.message());
            case Result.Success<StoredBackups.Contents>(var contents) ->
                contents.owner().isEmpty() && contents.all().isEmpty()
                        ? found
                        : new Refuse("""
                        this node has no data, but its object store belongs to cluster %s; nothing was changed
                          if that cluster still has disks: mount them, and start its nodes
                          to restore it: start with --restore-from URL; with the Helm chart, set restore.enabled=true
                          to begin an empty cluster: choose another object.store.url""".formatted(
                                        contents.owner().isEmpty()
                                                ? contents.all().getFirst().clusterId()
                                                : contents.owner()));
        };
    }

    /// The first of the list. If the nodes have the list in different orders, the lowest of their first addresses.
    private HostPort founder(Set<PeerAnswer.Empty> empty) {
        return peers.addresses().stream()
                .filter(address -> address.equals(peers.addresses().getFirst())
                        || empty.stream().anyMatch(node -> node.first().equals(address.toString())))
                .min(Comparator.comparing(HostPort::toString))
                .orElseThrow();
    }
}
