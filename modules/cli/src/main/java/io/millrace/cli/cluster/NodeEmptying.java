package io.millrace.cli.cluster;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.BalanceQuery;
import io.millrace.cli.query.NodeContents;
import io.millrace.client.NodeMessages;
import io.millrace.client.cluster.NodeChanges;
import io.millrace.client.cluster.NodeState;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.client.config.ClusterFeatures;
import io.millrace.json.Json;
import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.PlanRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.TopicPartition;

/// Moves all replicas of a node to other nodes, and waits for that. The cluster does the work: it goes on when
/// this command ends, and the same command shows it again.
final class NodeEmptying {

    private static final Duration DEFAULT_WAIT = Duration.ofDays(1);
    private static final long POLL_INTERVAL_NS = Duration.ofSeconds(1).toNanos();

    /// The state of a large cluster is a large response, so it is not requested for more than a fifth of the time.
    private static final int MIN_POLL_PAUSE_FACTOR = 4;

    private static final long REPORT_INTERVAL_NS = Duration.ofSeconds(5).toNanos();

    /// Progress is reported earlier if it is at least this part of the partitions.
    private static final int REPORTS_PER_NODE = 20;

    /// Moving a partition takes about as long as copying this much, besides its records.
    private static final long BYTES_PER_PARTITION = 1 << 20;

    private final AdminCommand command;
    private final NodeStatus node;
    private final String movesTo;
    private boolean isStarted;

    /// @param movesTo [PlanRequest.EmptyNode#ANY_NODE], or the id of the node that gets all replicas
    NodeEmptying(AdminCommand command, NodeStatus node, String movesTo) {
        this.command = command;
        this.node = node;
        this.movesTo = movesTo;
    }

    /// What would move. Changes nothing.
    BalancePlan plan() throws Exception {
        if (!canMoveReplicas())
            throw CommandException.failed(
                    "replicas cannot be moved until the upgrade of the cluster is complete",
                    "when all nodes run the new release: millrace cluster upgrade");
        return BalanceQuery.plan(command.kafka(), new PlanRequest.EmptyNode(node.id(), movesTo));
    }

    /// Whether the feature level of the cluster allows that.
    boolean canMoveReplicas() throws Exception {
        return ClusterFeatures.describe(command.kafka()).includes(ClusterFeatures.REASSIGNMENT_LEVEL);
    }

    /// Shows what would move, and what prevents it.
    ///
    /// @return the exit code of a dry run
    int printDryRun(BalancePlan plan) throws Exception {
        var moves = new PlannedMoves(plan);
        if (command.json) {
            command.print(Json.object(
                    "node", node.id(),
                    "bytes", plan.copiedBytes(),
                    "seconds", plan.copySeconds(),
                    "moves", moves.toJson(),
                    "obstacles", plan.obstacles()));
        } else {
            var noMoves = plan.obstacles().isEmpty() ? "nothing to move" : "nothing can move";
            command.out().println(plan.moves().isEmpty() ? noMoves : "would make " + moves.summary());
            if (!plan.moves().isEmpty()) {
                command.out().println("");
                command.print(moves.toTable());
                moves.hiddenMoves().ifPresent(command::note);
            }
            moves.obstacles().forEach(why -> command.note("not possible: " + why));
            if (!plan.obstacles().isEmpty() && isAnotherNodeUnavailable())
                command.noteWithCommand(
                        "stopped, drained and cordoned nodes take no replicas; see: millrace node list");
        }
        return plan.obstacles().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private boolean isAnotherNodeUnavailable() throws Exception {
        return NodeStatus.all(command.kafka()).stream()
                .filter(other -> other.id() != node.id() && other.roles().isBroker())
                .anyMatch(other -> !other.takesReplicas() || other.state() == NodeState.DRAINED);
    }

    /// Fails if replicas would stay on the node, and changes nothing. Partitions without a leader do not count:
    /// the others need not wait for them.
    void requirePossible(BalancePlan plan) throws CommandException {
        requirePossible(plan, Optional.empty());
    }

    /// @param alternative another way that the user has, for the hint
    void requirePossible(BalancePlan plan, Optional<String> alternative) throws CommandException {
        var obstacles = new PlannedMoves(plan)
                .obstacles().stream()
                        .filter(why -> !NodeMessages.isMissingLeader(why))
                        .toList();
        if (obstacles.isEmpty()) return;
        int more = obstacles.size() - 1;
        var others = more == 0 ? "" : ", and %d more reasons".formatted(more);
        throw CommandException.failed(
                "node %d cannot be emptied: %s%s".formatted(node.id(), obstacles.getFirst(), others),
                "add a node, or let one take replicas again; see: millrace node list"
                        + alternative.map(way -> "; or " + way).orElse(""));
    }

    /// Starts those moves of a stopped node that are possible. Its partitions lack a replica until then, so they
    /// must not wait for a partition that cannot move.
    void startPossibleMoves(BalancePlan plan) throws Exception {
        if (plan.moves().isEmpty()) return;
        NodeChanges.empty(node, movesTo).run(command.kafka());
        isStarted = true;
        command.noteWithCommand("the cluster moves %s away from node %d; to end that: millrace node uncordon %2$d"
                .formatted(CountFormat.format(plan.moves().size(), "partition"), node.id()));
    }

    /// Starts to move the replicas, and returns when the node has none. Fails when only partitions without a
    /// leader are left.
    void run() throws Exception {
        if (!isStarted) NodeChanges.empty(node, movesTo).run(command.kafka());
        long startNs = System.nanoTime();
        long deadlineNs =
                startNs + command.connectionOptions.timeoutOr(DEFAULT_WAIT).toNanos();
        var first = NodeContents.of(command.kafka(), node.id());
        if (first.partitions() > 0 && !isStarted)
            command.noteWithCommand("this goes on if you press Ctrl-C; to end it: millrace node uncordon " + node.id());
        var left = first;
        int reportedPartitions = Integer.MAX_VALUE;
        long reportedNs = startNs;
        while (left.partitions() > 0) {
            if (left.offline().size() == left.partitions()) throw onlyOfflineLeft(left.offline());
            long nowNs = System.nanoTime();
            if (nowNs - deadlineNs > 0)
                throw CommandException.failed(
                        "node %d still has %s".formatted(node.id(), describe(left)),
                        "the cluster goes on; to see how far it is, type the same command again");
            long moved = (long) reportedPartitions - left.partitions();
            if (moved * REPORTS_PER_NODE >= first.partitions() || nowNs - reportedNs > REPORT_INTERVAL_NS) {
                command.note("left: " + progress(first, left, nowNs - startNs));
                reportedPartitions = left.partitions();
                reportedNs = nowNs;
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            long pollNs = System.nanoTime();
            left = NodeContents.of(command.kafka(), node.id());
            if (left.partitions() > 0)
                LockSupport.parkNanos(MIN_POLL_PAUSE_FACTOR * (System.nanoTime() - pollNs) - POLL_INTERVAL_NS);
        }
    }

    private CommandException onlyOfflineLeft(List<TopicPartition> offline) {
        var first = offline.getFirst();
        boolean isOne = offline.size() == 1;
        return CommandException.failed(
                "node %d still has %s%s: without a leader, there is nothing to copy from; all other partitions have moved"
                        .formatted(node.id(), first, isOne ? "" : " and %d more".formatted(offline.size() - 1)),
                "start the nodes with their records, or give these up, then repeat this command: millrace topic recover-partition "
                        + (isOne ? shellWord(first.topic()) + " " + first.partition() : "--all"));
    }

    private static String describe(NodeContents left) {
        return "%s, %s to copy"
                .formatted(CountFormat.format(left.partitions(), "partition"), ByteSizeFormat.format(left.bytes()));
    }

    /// What is left, and for how long at the rate since the command began, if that is known. For example
    /// `3 of 22 partitions, 1.1 GiB to copy, about 14s`.
    static String progress(NodeContents first, NodeContents left, long elapsedNs) {
        var partitions = left.partitions() < first.partitions()
                ? "%d of %s".formatted(left.partitions(), CountFormat.format(first.partitions(), "partition"))
                : CountFormat.format(left.partitions(), "partition");
        return "%s, %s to copy%s"
                .formatted(partitions, ByteSizeFormat.format(left.bytes()), timeLeft(first, left, elapsedNs));
    }

    private static String timeLeft(NodeContents first, NodeContents left, long elapsedNs) {
        long done = work(first) - work(left);
        if (done <= 0) return "";
        long ms = (long) ((double) elapsedNs * work(left) / done / 1_000_000);
        return ", about " + DurationFormat.formatShort(Math.max(1_000, ms));
    }

    private static long work(NodeContents contents) {
        return contents.bytes() + contents.partitions() * BYTES_PER_PARTITION;
    }
}
