package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.ClientException;
import io.millrace.client.Retries;
import io.millrace.client.cluster.ControllerRequests;
import io.millrace.client.cluster.NodeState;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.client.cluster.RecoverPartitions;
import io.millrace.client.cluster.ReplicaMove;
import io.millrace.client.cluster.SickNodes;
import io.millrace.client.config.ClusterFeatures;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.EligibleLeaders;
import io.millrace.client.topic.ReplicaSizes;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic recover-partition NAME PARTITION`: runs an unclean leader election for one partition, or for
/// all that have no leader.
@Command(
        name = "recover-partition",
        description = "Elect a leader that may lack records, after all in-sync replicas were lost permanently.",
        footer = {
            "",
            "For a partition without a leader (an unclean election). Records that the new leader lacks are lost,",
            "  even acknowledged ones. If a node that is COMPLETE can be restarted, do that instead: nothing is lost.",
            "If no replica is up, the partition starts over on other nodes, without records.",
            "Shows the replicas and asks for confirmation; scripts use --yes.",
            "JSON: {\"topic\",\"partition\",\"leader\",\"replicas\":[{\"node\",\"state\",\"complete\",\"sizeBytes\"}]};",
            "  with --all {\"partitions\":[{\"topic\",\"partition\",\"leader\"}]}"
        })
final class TopicRecoverPartition extends AdminCommand {

    private static final int NOT_GIVEN = Integer.MIN_VALUE;

    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "Name of the topic.")
    private String name = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "PARTITION", description = "Number of the partition.")
    private int partition = NOT_GIVEN;

    @Option(names = "--all", description = "Recover every partition that has no leader, also of internal topics.")
    private boolean isAll;

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    /// A replica of the partition, as a candidate for leader.
    ///
    /// @param isComplete whether it is an eligible leader replica (ELR), which has all acknowledged records
    /// @param sizeBytes  on its disk; null if unknown
    private record Replica(
            NodeStatus node, boolean isComplete, @Nullable Long sizeBytes) {

        boolean isUp() {
            return switch (node.state()) {
                case UP, DRAINED, FULL, DEMOTED -> true;
                case STALLED, SILENT, FENCED -> false;
            };
        }
    }

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public void validate() throws CommandException {
        if (isAll && !name.isEmpty()) throw CommandException.usage("--all and a partition cannot be mixed");
        if (!isAll && partition == NOT_GIVEN)
            throw CommandException.usage("missing required parameter%s 'PARTITION'; or use --all"
                    .formatted(name.isEmpty() ? "s: 'NAME'," : ":"));
    }

    @Override
    public int execute() throws Exception {
        if (hasAskedCutOffNode(admin()))
            throw CommandException.failed(
                    "a node that is cut off cannot tell which partitions have a leader", SickNodes.CUT_OFF_ADVICE);
        return isAll ? new OfflinePartitions(this).recover(dryRun, confirmation) : recoverOne();
    }

    private int recoverOne() throws Exception {
        var id = new TopicPartition(name, partition);
        var state = describePartition();
        if (TopicMetadata.hasLeader(state)) {
            if (json) printJson(state.leaderId(), List.of());
            else out().println("%s has a leader, node %d: there is nothing to recover".formatted(id, state.leaderId()));
            return ExitCode.OK;
        }
        var sizes = ReplicaSizes.of(kafka());
        var replicas = replicas(state, sizes.byNode(id));
        if (!json) printReplicas(replicas);
        var plan = Plan.of(new RecoverPartitions(List.of(id)));
        if (!dryRun.confirm(this, plan, confirmation, confirmation(id, replicas))) return ExitCode.OK;
        if (ClusterFeatures.describe(kafka()).includes(ClusterFeatures.RECOVERY_LEVEL)
                || replicas.stream().noneMatch(Replica::isUp)
                || !ReplicaMove.among(kafka(), List.of(id)).isEmpty()) {
            plan.runChecked(kafka());
        } else {
            if (!sizes.isComplete()) throw CommandException.failed("a node does not report its replicas", "try again");
            electLargest(id, state, replicas);
        }
        int leader = awaitLeader();
        if (json) printJson(leader, replicas);
        else out().println("%s is led by node %d".formatted(id, leader));
        return ExitCode.OK;
    }

    /// The node that describes the partition may not know of the election yet.
    private int awaitLeader() throws Exception {
        var sender = kafka();
        return Retries.run(sender, () -> {
            for (var each : TopicMetadata.require(sender, name).partitions())
                if (each.partitionIndex() == partition && each.leaderId() >= 0) return each.leaderId();
            throw ClientException.refused(Errors.LEADER_NOT_AVAILABLE, Optional.empty(), "the recovered partition");
        });
    }

    /// Uses only Kafka's requests, for clusters whose controller may not know [RecoverPartitions].
    private void electLargest(TopicPartition id, MetadataResponsePartition state, List<Replica> replicas)
            throws Exception {
        var sizes = new HashMap<Integer, Long>();
        for (var replica : replicas)
            if (replica.isUp() && replica.sizeBytes() != null)
                sizes.put(replica.node().id(), replica.sizeBytes());
        var order = state.replicaNodes();
        var electionOrder = largestFirst(order, sizes);
        requireElectable(id, replicas, electionOrder.getFirst());
        setOrder(id, order, electionOrder);
        AutoCloseable originalOrder = () -> setOrder(id, electionOrder, order);
        try (originalOrder) {
            ControllerRequests.electUncleanLeader(kafka(), id);
        }
    }

    /// The replicas with the largest one first. The controller elects the first one that is up, which may have
    /// lost its disk: then the others would delete their records to become like it.
    ///
    /// @param sizes in bytes, by node, as far as they are known
    static List<Integer> largestFirst(List<Integer> replicas, Map<Integer, Long> sizes) {
        var order = new ArrayList<>(replicas);
        var largest = replicas.stream()
                .filter(sizes::containsKey)
                .reduce((first, next) -> sizes.getOrDefault(next, 0L) > sizes.getOrDefault(first, 0L) ? next : first);
        largest.ifPresent(id -> {
            order.removeIf(id::equals);
            order.addFirst(id);
        });
        return order;
    }

    /// The controller prefers nodes without restrictions, whatever the order of the replicas.
    private static void requireElectable(TopicPartition id, List<Replica> replicas, int largest)
            throws CommandException {
        for (var replica : replicas) {
            if (replica.node().id() != largest
                    || !replica.isUp()
                    || replica.node().state() == NodeState.UP) continue;
            if (replicas.stream().noneMatch(other -> other.node().state() == NodeState.UP)) continue;
            throw CommandException.failed(
                    "node %d has the largest replica of %s, but is %s, so that another node would be elected"
                            .formatted(largest, id, replica.node().state().format()),
                    "change that first: see bin/millrace node list");
        }
    }

    private void setOrder(TopicPartition id, List<Integer> before, List<Integer> after) throws Exception {
        if (after.equals(before)) return;
        ControllerRequests.reassign(kafka(), Map.of(id, after), false);
    }

    private MetadataResponsePartition describePartition() throws Exception {
        var topic = TopicQueries.describe(kafka(), name);
        int count = topic.partitions().size();
        if (partition < 0 || partition >= count) throw TopicQueries.partitionNotFound(name, partition, count);
        return topic.partitions().get(partition);
    }

    private List<Replica> replicas(MetadataResponsePartition state, Map<Integer, Long> sizes) throws Exception {
        var nodes = NodeStatus.all(kafka());
        var complete =
                EligibleLeaders.of(kafka(), List.of(name)).getOrDefault(new TopicPartition(name, partition), List.of());
        var replicas = new ArrayList<Replica>();
        for (int node : state.replicaNodes())
            replicas.add(new Replica(NodeStatus.find(nodes, node), complete.contains(node), sizes.get(node)));
        return replicas;
    }

    private void printReplicas(List<Replica> replicas) {
        var table = new Table("NODE", "STATE", "COMPLETE", "SIZE");
        for (var replica : replicas) {
            table.addRow(
                    replica.node().id(),
                    replica.node().state().format(),
                    replica.isComplete() ? "yes" : "not known",
                    replica.sizeBytes() == null ? null : ByteSizeFormat.format(replica.sizeBytes()));
        }
        print(table);
    }

    private static String confirmation(TopicPartition id, List<Replica> replicas) {
        var complete = replicas.stream()
                .filter(Replica::isComplete)
                .map(replica -> replica.node().id())
                .toList();
        var alternative = complete.isEmpty()
                ? "No replica is known to have all records of %s.".formatted(id)
                : "Node %s has all records of %s: if it can be restarted, nothing is lost."
                        .formatted(TopicQueries.formatIds(complete), id);
        return replicas.stream().anyMatch(Replica::isUp)
                ? alternative + " Give up the records that only stopped nodes have?"
                : alternative + " Give up ALL its records, and start it empty on other nodes?";
    }

    private void printJson(int leader, List<Replica> replicas) {
        print(Json.object(
                "topic",
                name,
                "partition",
                partition,
                "leader",
                leader < 0 ? null : leader,
                "replicas",
                Json.array(
                        replicas,
                        replica -> Json.object(
                                "node", replica.node().id(),
                                "state", replica.node().state().format(),
                                "complete", replica.isComplete(),
                                "sizeBytes", replica.sizeBytes()))));
    }
}
