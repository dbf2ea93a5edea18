package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.NodeRequest;
import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.PlanRequest;
import io.millrace.wire.BalancePlanField;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsResponse;

/// Requests what the controller would move.
public final class BalanceQuery {

    /// Tens of thousands of moves are smaller.
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    /// The controller first asks all nodes, and waits up to five seconds for them.
    private static final Duration TIMEOUT = Duration.ofSeconds(25);

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);
    private static final long RETRY_INTERVAL_NS = Duration.ofMillis(200).toNanos();

    private BalanceQuery() {}

    /// Asks one node for the plan.
    interface PlanSource {

        /// @return empty if the node knows no controller
        /// @throws IOException when it does not respond
        Optional<BalancePlan> ask(Node node) throws IOException;
    }

    public static BalancePlan plan(Admin admin, PlanRequest request) throws Exception {
        var nodes = AdminCommand.await(admin.describeCluster().nodes());
        return awaitPlan(
                nodes, node -> BalancePlanField.read(ask(admin, node, request).data()), ELECTION_TIMEOUT);
    }

    /// Asks again while no node has a plan, since the voters may be electing a controller.
    static BalancePlan awaitPlan(Collection<Node> nodes, PlanSource source, Duration timeout) throws CommandException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return firstPlan(nodes, source);
            } catch (CommandException e) {
                if (System.nanoTime() - deadlineNs >= 0) throw e;
            }
            LockSupport.parkNanos(RETRY_INTERVAL_NS);
        }
    }

    /// The cluster may still list a node that has just failed, so the others are asked, too.
    static BalancePlan firstPlan(Collection<Node> nodes, PlanSource source) throws CommandException {
        var message = new StringBuilder("the cluster has no controller that could plan");
        IOException failure = null;
        for (var node : nodes) {
            try {
                var plan = source.ask(node);
                if (plan.isPresent()) return plan.get();
            } catch (IOException e) {
                message.append("; node ").append(node.id()).append(": ").append(e.getMessage());
                failure = e;
            }
        }
        throw new CommandException(ExitCode.FAILED, message.toString(), "see: millrace cluster quorum", failure);
    }

    private static ListPartitionReassignmentsResponse ask(Admin admin, Node node, PlanRequest plan) throws IOException {
        var request = new ListPartitionReassignmentsRequest.Builder(BalancePlanField.newRequest(plan)).build();
        return (ListPartitionReassignmentsResponse)
                NodeRequest.send(admin, node, request, Math.toIntExact(TIMEOUT.toMillis()), MAX_RESPONSE_BYTES);
    }
}
