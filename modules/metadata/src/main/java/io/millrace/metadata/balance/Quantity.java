package io.millrace.metadata.balance;

import io.millrace.model.balance.Move;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Something that every node should have its share of, such as replicas or stored bytes.
///
/// Differences up to the tolerance are ignored, so that small changes of the load move nothing.
final class Quantity {

    /// The most pairs of nodes that one search compares; those with the largest difference come first.
    private static final int MAX_PAIRS = 16;

    /// A node that has more than its share, compared to another one.
    record Pair(PlannedNode source, PlannedNode target) {

        /// @param format for the id and the value of the source, then for those of the target
        String describe(String format, ToLongFunction<PlannedNode> value) {
            return format.formatted(source.id(), value.applyAsLong(source), target.id(), value.applyAsLong(target));
        }
    }

    private final List<PlannedNode> nodes;
    private final ToDoubleFunction<PlannedNode> value;
    private final ToDoubleFunction<PlannedNode> weight;
    private final double average;
    private final double totalWeight;
    private final double tolerance;

    /// @param weight         the share of a node is proportional to this positive number
    /// @param minTolerance   differences up to this value are ignored
    /// @param toleratedShare differences up to this part of the average are ignored
    Quantity(
            List<PlannedNode> nodes,
            ToDoubleFunction<PlannedNode> value,
            ToDoubleFunction<PlannedNode> weight,
            double minTolerance,
            double toleratedShare) {
        this.nodes = nodes;
        this.value = value;
        this.weight = weight;
        this.average = nodes.stream().mapToDouble(value).average().orElse(0);
        this.totalWeight = nodes.stream().mapToDouble(weight).sum();
        this.tolerance = Math.max(minTolerance, average * toleratedShare);
    }

    /// The pairs of nodes between which something should move: at least one of them has much more or less than its
    /// share. Those with the largest difference come first.
    private List<Pair> unevenPairs() {
        record Candidate(Pair pair, double difference) {}
        double[] excess = nodes.stream().mapToDouble(this::excess).toArray();
        double least = Arrays.stream(excess).min().orElse(0);
        var largest = new ArrayList<Candidate>();
        double toExceed = 0;
        for (int source = 0; source < excess.length; source++) {
            for (int target = 0; target < excess.length && excess[source] - least > toExceed; target++) {
                double difference = excess[source] - excess[target];
                boolean isUneven = excess[source] > tolerance || -excess[target] > tolerance;
                if (!isUneven || difference <= toExceed) continue;
                int rank = largest.size();
                while (rank > 0 && largest.get(rank - 1).difference() < difference) rank--;
                largest.add(rank, new Candidate(new Pair(nodes.get(source), nodes.get(target)), difference));
                if (largest.size() > MAX_PAIRS) largest.removeLast();
                if (largest.size() == MAX_PAIRS) toExceed = largest.getLast().difference();
            }
        }
        return largest.stream().map(Candidate::pair).toList();
    }

    /// The first move that `search` finds between two nodes of [#unevenPairs]; null if it finds none.
    @Nullable
    Move findMove(Function<Pair, @Nullable Move> search) {
        for (var pair : unevenPairs()) {
            var move = search.apply(pair);
            if (move != null) return move;
        }
        return null;
    }

    /// How much more uneven the nodes would be after `amount` has moved; negative if they would be more even. The
    /// sum of the squared deviations, in units of the average, so that quantities can be added up. 0 for a
    /// quantity that is too small to matter.
    double changeOfUnevenness(Pair pair, double amount) {
        if (average <= 0 || tolerance >= average) return 0;
        double source = excess(pair.source());
        double target = excess(pair.target());
        return 2 * amount * (amount + target - source) / (average * average);
    }

    /// How much the node has above its share; negative if it has less.
    private double excess(PlannedNode node) {
        return value.applyAsDouble(node) - average * nodes.size() * weight.applyAsDouble(node) / totalWeight;
    }
}
