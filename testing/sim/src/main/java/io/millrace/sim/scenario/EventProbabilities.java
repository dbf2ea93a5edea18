package io.millrace.sim.scenario;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/// Draws random events, with different probabilities for each seed. Some runs have many crashes, others many
/// lost responses. That finds defects which need many events of one kind and none of another sooner than the
/// same average mix in every run.
///
/// @param <T> the kinds of events
public final class EventProbabilities<T extends Enum<T>> {

    private static final int[] OPTIONAL_FACTORS = {0, 5, 5, 5, 30};
    private static final int[] REQUIRED_FACTORS = {1, 5, 5, 5, 25};

    private final RandomGenerator random;
    private final Map<T, Integer> weights;
    private final int total;

    /// @param averageWeights the average weight of each kind
    /// @param required       kinds that occur in every run
    public EventProbabilities(RandomGenerator random, Map<T, Integer> averageWeights, Set<T> required) {
        this.random = random;
        this.weights = new EnumMap<>(averageWeights);
        weights.replaceAll((kind, weight) -> {
            var factors = required.contains(kind) ? REQUIRED_FACTORS : OPTIONAL_FACTORS;
            return weight * factors[random.nextInt(factors.length)];
        });
        this.total = weights.values().stream().mapToInt(weight -> weight).sum();
    }

    /// Draws the next event.
    public T draw() {
        int dice = random.nextInt(total);
        for (var each : weights.entrySet()) {
            dice -= each.getValue();
            if (dice < 0) return each.getKey();
        }
        throw new IllegalStateException("the sum of the weights is not " + total);
    }
}
