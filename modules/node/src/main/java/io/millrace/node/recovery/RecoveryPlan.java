package io.millrace.node.recovery;

import io.millrace.metadata.controller.RecoveredMetadata;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.node.command.CommandFailure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/// How a new quorum is made of what the running nodes report.
///
/// @param generation the new one; its voter gets the newest metadata
/// @param last       that metadata
/// @param lastNumber the number of the generation that has decided it
/// @param storedMs   when a survivor last stored a change of the metadata, on the wall clock; 0 if unknown
/// @param survivors  the running nodes, in ascending order
record RecoveryPlan(Generation generation, ClusterImage last, int lastNumber, long storedMs, List<Integer> survivors) {

    /// A partition that has no leader after the recovery.
    ///
    /// @param complete  the missing nodes that have all its records
    /// @param surviving the running nodes with a replica, which may lack records
    record OfflinePartition(String topic, int partition, List<Integer> complete, List<Integer> surviving) {}

    /// @param reports of all running nodes, by ascending id. So the same nodes always give the same plan
    /// @throws CommandFailure when there is a quorum, or can be one without a recovery, or no metadata is left
    static RecoveryPlan of(List<SurvivorReport> reports) throws CommandFailure {
        refuseIfMajorityRuns(reports);
        for (var report : reports)
            if (report.hasQuorum())
                throw new CommandFailure(
                        CommandFailure.FAILED,
                        "node %d is in contact with a working metadata quorum: there is nothing to recover"
                                .formatted(report.node()),
                        "see: millrace cluster quorum");
        var all = reports.stream().flatMap(report -> report.metadata().stream()).toList();
        var newest = SurvivingMetadata.newest(all)
                .orElseThrow(
                        () -> new CommandFailure(
                                CommandFailure.FAILED,
                                "none of the running nodes has the metadata: nodes "
                                        + format(reports.stream()
                                                .map(SurvivorReport::node)
                                                .toList()),
                                "start every node that has survived; or restore the data directory of a voter from a backup, and start it"));
        var removed = newest.image().properties().removedNodes();
        var members = reports.stream()
                .filter(report -> !removed.contains(report.node()))
                .toList();
        if (members.isEmpty())
            throw new CommandFailure(
                    CommandFailure.FAILED,
                    "the running nodes were removed from the cluster",
                    "run this on the machine of another node");
        var voter = members.stream()
                .min(Comparator.comparing((SurvivorReport report) -> isOnlyBroker(newest.image(), report.node()))
                        .thenComparing(report -> !report.metadata().contains(newest)))
                .orElseThrow();
        int number = reports.stream()
                .mapToInt(report -> report.generation().number())
                .max()
                .orElseThrow();
        long storedMs = all.stream()
                .filter(each -> each.generation() == newest.generation())
                .mapToLong(SurvivingMetadata::writtenMs)
                .max()
                .orElseThrow();
        return new RecoveryPlan(
                new Generation(number + 1, voter.node()),
                newest.image(),
                newest.generation(),
                storedMs,
                members.stream().map(SurvivorReport::node).toList());
    }

    /// A broker votes only if no controller has survived, and hands over to the first controller that joins.
    private static boolean isOnlyBroker(ClusterImage image, int id) {
        return image.node(id).filter(node -> !node.roles().isController()).isPresent();
    }

    /// Voters elect a controller by themselves, and lose nothing by that.
    static void refuseIfMajorityRuns(List<SurvivorReport> reports) throws CommandFailure {
        int latest = reports.stream()
                .mapToInt(report -> report.generation().number())
                .max()
                .orElse(0);
        var voting = reports.stream()
                .filter(report -> report.generation().number() == latest
                        && report.voters().contains(report.node()))
                .toList();
        for (var report : voting) {
            // the log of a former voter still names that node, but the others would not vote for it
            var running = voting.stream()
                    .filter(other -> other.voters().contains(report.node()))
                    .map(SurvivorReport::node)
                    .filter(report.voters()::contains)
                    .toList();
            if (running.size() > report.voters().size() / 2)
                throw new CommandFailure(
                        CommandFailure.FAILED,
                        "the metadata quorum has a majority: of the voters %s, these run: %s; there is nothing to recover"
                                .formatted(format(report.voters()), format(running)),
                        "if they elect no controller, their logs say why; see: millrace cluster quorum");
        }
    }

    /// The metadata with which the new quorum begins. An earlier recovery may have begun a quorum from the same
    /// metadata, of which the survivors know only the number.
    ClusterImage recovered() {
        return RecoveredMetadata.of(last, generation.voter(), survivors, generation.number() - lastNumber);
    }

    /// The nodes of the cluster that do not run, in ascending order.
    List<Integer> missing() {
        return last.nodes().stream()
                .map(Node::id)
                .filter(id -> !survivors.contains(id))
                .sorted()
                .toList();
    }

    /// The partitions of which no survivor is known to have all records, by name.
    List<OfflinePartition> offline() {
        var offline = new ArrayList<OfflinePartition>();
        for (var topic : recovered().topics().stream()
                .sorted(Comparator.comparing(Topic::name))
                .toList()) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                var state = topic.partitions().get(i);
                if (state.eligibleLeaders().stream().anyMatch(survivors::contains)) continue;
                offline.add(new OfflinePartition(topic.name(), i, state.eligibleLeaders(), survivingReplicas(state)));
            }
        }
        return offline;
    }

    /// The number of partitions that have fewer replicas on survivors than `min.insync.replicas` asks for.
    long countUnwritable() {
        return last.topics().stream()
                .mapToLong(topic -> topic.partitions().stream()
                        .filter(state ->
                                survivingReplicas(state).size() < MinInSyncReplicas.of(last, topic.name(), state))
                        .count())
                .sum();
    }

    private List<Integer> survivingReplicas(PartitionState state) {
        return state.replicas().stream().filter(survivors::contains).toList();
    }

    /// The commands that give up the missing nodes after the recovery, in their order.
    List<String> nextCommands() {
        var commands = new ArrayList<String>();
        if (!offline().isEmpty()) commands.add("millrace topic recover-partition --all");
        for (int node : missing()) commands.add("millrace node remove " + node);
        return commands;
    }

    /// Node ids for people.
    static String format(List<Integer> nodes) {
        return nodes.isEmpty() ? "-" : nodes.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
