package io.millrace.metadata.balance;

import io.millrace.model.balance.Move;
import java.util.ArrayList;
import java.util.Comparator;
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
        var pairs = new ArrayList<Pair>();
        for (var source : nodes) {
            for (var target : nodes) {
                boolean isUneven = excess(source) > tolerance || -excess(target) > tolerance;
                if (isUneven && excess(source) > excess(target)) pairs.add(new Pair(source, target));
            }
        }
        pairs.sort(Comparator.comparingDouble(pair -> excess(pair.target()) - excess(pair.source())));
        return pairs.subList(0, Math.min(MAX_PAIRS, pairs.size()));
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
