package io.millrace.client.plan;

import io.millrace.client.FieldNames;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a [Plan] costs. `CostSurvey.of(kafka, plan)` counts it.
///
/// @param all the losses first
public record Costs(List<Cost> all) {

    public Costs {
        all = all.stream().distinct().sorted(Comparator.comparing(Cost::kind)).toList();
    }

    /// Whether something is lost, or may be lost.
    public boolean hasLoss() {
        return all.stream().anyMatch(Cost::isLoss);
    }

    /// Whether nothing is lost, and topics keep records as before.
    public boolean areHarmless() {
        return !hasLoss() && !has(Cost.Kind.RETENTION);
    }

    /// Whether there is a cost of this kind.
    public boolean has(Cost.Kind kind) {
        return all.stream().anyMatch(cost -> cost.kind() == kind);
    }

    /// A line for each cost, the losses first.
    public List<String> lines() {
        return all.stream().map(Cost::line).toList();
    }

    /// The value of the field `costs`.
    public List<Map<String, @Nullable Object>> toJson(FieldNames names) {
        return all.stream().map(cost -> cost.toJson(names)).toList();
    }
}
