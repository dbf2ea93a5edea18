package io.millrace.metadata.balance;

import io.millrace.model.balance.Move;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Plans the moves that balance a cluster, one at a time and the most urgent first.
///
/// A plan reads all partitions, so it is not made on an event loop. The same input gives the same moves.
public final class BalancePlanner {

    /// The rules that are left. Each starts when the ones before it have no more moves.
    private final ArrayDeque<Supplier<BalanceRule>> nextRules;

    private final EmptiedNodes emptiedNodes;
    private BalanceRule rule;

    public BalancePlanner(BalanceInput input) {
        var cluster = new PlannedCluster(input);
        this.emptiedNodes = new EmptiedNodes(cluster);
        this.rule = input.isOn() ? new MissingCopies(cluster) : emptiedNodes;
        this.nextRules = new ArrayDeque<>();
        if (!input.isOn()) return;
        nextRules.add(() -> emptiedNodes);
        if (isWhole(cluster))
            nextRules.addAll(List.<Supplier<BalanceRule>>of(
                    () -> new RackSpread(cluster), () -> new EvenReplicas(cluster), () -> new EvenLeaders(cluster)));
    }

    /// While a node is down for a moment, nothing is moved only for the sake of balance.
    private static boolean isWhole(PlannedCluster cluster) {
        return cluster.nodes().stream().noneMatch(node -> node.isDown() && !node.isEmptied());
    }

    /// Why replicas stay on nodes that are to be emptied, as in [io.millrace.model.balance.BalancePlan#obstacles].
    /// Known when there is no next move.
    public List<String> obstacles() {
        return emptiedNodes.obstacles();
    }

    /// The next move; empty when the cluster is balanced.
    public Optional<Move> next() {
        while (true) {
            var move = rule.next();
            if (move != null) return Optional.of(move);
            var nextRule = nextRules.poll();
            if (nextRule == null) return Optional.empty();
            rule = nextRule.get();
        }
    }
}
