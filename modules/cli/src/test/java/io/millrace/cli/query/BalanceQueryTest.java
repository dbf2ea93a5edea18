package io.millrace.cli.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.cli.command.CommandException;
import io.millrace.model.balance.BalancePlan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Node 1 has failed, and the cluster does not know it yet.
class BalanceQueryTest {

    private static final List<Integer> NODES = List.of(1, 2);

    @Test
    void theNextNodeIsAskedIfOneDoesNotRespond() throws Exception {
        var plan = new BalancePlan(true, 0, List.of());
        assertEquals(plan, BalanceQuery.firstPlan(NODES, node -> unlessFailed(node, Optional.of(plan))));
    }

    @Test
    void withoutAControllerTheFailedNodesAreNamed() {
        var refused = assertThrows(
                CommandException.class,
                () -> BalanceQuery.firstPlan(NODES, node -> unlessFailed(node, Optional.empty())));
        assertEquals(
                "the cluster has no controller that could plan; node 1: cannot connect to localhost:9092",
                refused.getMessage());
    }

    private static Optional<BalancePlan> unlessFailed(int node, Optional<BalancePlan> plan) throws IOException {
        if (node == 1) throw new IOException("node 1: cannot connect to localhost:9092");
        return plan;
    }

    @Test
    void anElectionIsWaitedFor() throws Exception {
        var plan = new BalancePlan(true, 0, List.of());
        var responses = new ArrayDeque<Optional<BalancePlan>>(List.of(Optional.empty(), Optional.of(plan)));

        assertEquals(
                plan,
                BalanceQuery.awaitPlan(
                        NODES, node -> node == 1 ? Optional.empty() : responses.remove(), Duration.ofMinutes(1)));
        assertThrows(CommandException.class, () -> BalanceQuery.awaitPlan(NODES, _ -> Optional.empty(), Duration.ZERO));
    }
}
