package io.millrace.metadata.tolerance;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.tolerance.Loss;
import io.millrace.model.tolerance.Risk.Reason;
import io.millrace.model.tolerance.Risk.Remedy;
import io.millrace.model.tolerance.ToleranceReport;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds the nodes and racks whose loss would stop writes or lose records: a pure function of the voters, the
/// in-sync replicas, `min.insync.replicas` and the racks. It reads every partition once.
///
/// Invariant: it relies on nothing that has yet to happen. A replica outside the ISR does not count, even if it
/// would catch up, nor does a node that is about to stop.
public final class FaultTolerance {

    private final SortedMap<Integer, String> rackByNode = new TreeMap<>();
    private final Set<Integer> withoutRack = new TreeSet<>();
    private final Set<Integer> unavailable = new TreeSet<>();
    private final Remedies remedies;
    private final Risks risks = new Risks();
    private final ToleranceReport report;

    /// Assumes that the quorum has the voters that the image names.
    public static FaultTolerance of(ClusterImage image) {
        return of(image, image.properties().voters());
    }

    /// The same with the voters that the quorum has now.
    public static FaultTolerance of(ClusterImage image, List<Integer> voters) {
        return of(image, voters, List.of());
    }

    /// The same with what only the controller knows.
    ///
    /// @param silentVoters voters whose metadata log does not respond, whatever the state of their nodes is
    public static FaultTolerance of(ClusterImage image, List<Integer> voters, List<Integer> silentVoters) {
        return new FaultTolerance(image, voters, silentVoters);
    }

    private FaultTolerance(ClusterImage image, List<Integer> voters, List<Integer> silentVoters) {
        for (var node : image.nodes()) {
            rackByNode.put(node.id(), node.rack());
            if (node.rack().isEmpty()) withoutRack.add(node.id());
            if (!node.isServing()) unavailable.add(node.id());
        }
        // a removed node is a voter until it is replaced
        for (int voter : voters) if (!rackByNode.containsKey(voter)) unavailable.add(voter);
        remedies = new Remedies(image);
        var nodes = List.copyOf(rackByNode.keySet());
        var racks = racksOf(nodes);
        checkQuorum(voters, silentVoters, racks);
        ReplicaSet.forEachGroup(image, (replicas, partitions) -> check(replicas, partitions, racks));
        report = new ToleranceReport(nodes, racks, risks.toList());
    }

    /// All losses that are not survived, with their reasons and remedies.
    public ToleranceReport report() {
        return report;
    }

    /// Whether every partition would take writes with `acks=all`, and have all its records, without this node.
    /// False for a node that the cluster does not have.
    public boolean survivesNode(int id) {
        return report.nodes().contains(id) && !report.criticalNodes().contains(id);
    }

    /// The same without all nodes of a rack.
    public boolean survivesRack(String rack) {
        return report.racks().contains(rack) && !report.criticalRacks().contains(rack);
    }

    private void checkQuorum(List<Integer> voters, List<Integer> silentVoters, List<String> racks) {
        var absent = new TreeSet<>(unavailable);
        absent.addAll(silentVoters);
        for (int node : rackByNode.keySet()) {
            var loss = Loss.of(node);
            if (!loss.and(absent).keepsMajority(voters))
                risks.of(Reason.NO_MAJORITY, remedies.forVoters(voters, loss, false))
                        .addNode(node);
        }
        for (var rack : racks) {
            var loss = lossOf(rack);
            if (!loss.and(absent).keepsMajority(voters))
                risks.of(Reason.NO_MAJORITY, remedies.forVoters(voters, loss, true))
                        .addRack(rack);
            else if (!loss.and(absent).and(withoutRack).keepsMajority(voters))
                risks.of(Reason.UNKNOWN_RACK, Remedy.SET_RACKS).addRack(rack);
        }
    }

    private void check(ReplicaSet replicas, PartitionGroup partitions, List<String> allRacks) {
        if (!keepsWritable(replicas, Loss.NONE))
            risks.of(Reason.ALREADY_UNWRITABLE, remedies.forReplicas(replicas, Loss.NONE))
                    .add(partitions);
        for (int node : replicas.complete()) {
            var loss = Loss.of(node);
            if (isHarmed(replicas, loss)) riskOf(replicas, loss).add(partitions).addNode(node);
        }
        boolean mayBeAnywhere = replicas.complete().stream().anyMatch(withoutRack::contains);
        for (var rack : mayBeAnywhere ? allRacks : racksOf(replicas.complete())) {
            var loss = lossOf(rack);
            if (isHarmed(replicas, loss)) riskOf(replicas, loss).add(partitions).addRack(rack);
            else if (mayBeAnywhere && isHarmed(replicas, loss.and(withoutRack)))
                risks.of(Reason.UNKNOWN_RACK, Remedy.SET_RACKS).add(partitions).addRack(rack);
        }
    }

    private boolean isHarmed(ReplicaSet replicas, Loss loss) {
        return !loss.keepsRecords(replicas.complete())
                || (!keepsWritable(replicas, loss) && keepsWritable(replicas, Loss.NONE));
    }

    private boolean keepsWritable(ReplicaSet replicas, Loss loss) {
        return loss.and(unavailable).keepsWritable(replicas.inSync(), replicas.minInSync());
    }

    private Risks.Builder riskOf(ReplicaSet replicas, Loss loss) {
        var reason = loss.keepsRecords(replicas.complete()) ? Reason.TOO_FEW_IN_SYNC : Reason.NO_COMPLETE_REPLICA;
        return risks.of(reason, remedies.forReplicas(replicas, loss));
    }

    private Loss lossOf(String rack) {
        return new Loss(id -> rack.equals(rackByNode.get(id)));
    }

    private List<String> racksOf(List<Integer> nodes) {
        var racks = new TreeSet<String>();
        for (int id : nodes) racks.add(rackByNode.getOrDefault(id, ""));
        racks.remove("");
        return List.copyOf(racks);
    }
}
