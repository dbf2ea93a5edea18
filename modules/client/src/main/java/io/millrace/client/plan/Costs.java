package io.millrace.client.plan;

import io.millrace.client.FieldNames;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What a [Plan] costs. `CostSurvey.of(kafka, plan)` counts it.
///
/// @param all the losses first
public record Costs(List<Cost> all) {

    private static final int MAX_NAMED_LOSSES = 3;

    public Costs {
        all = all.stream().distinct().sorted(Comparator.comparing(Cost::kind)).toList();
    }

    public static Costs of(Cost... costs) {
        return new Costs(List.of(costs));
    }

    /// Whether something is lost, or may be lost.
    public boolean hasLoss() {
        return all.stream().anyMatch(Cost::isLoss);
    }

    /// The costs for which a change needs [Consent].
    public List<Cost> losses() {
        return all.stream().filter(Cost::isLoss).toList();
    }

    /// Whether nothing is lost, producers go on, and topics keep records as before.
    public boolean areHarmless() {
        return !hasLoss() && !has(Cost.Kind.RETENTION) && !has(Cost.Kind.REPLICAS) && !has(Cost.Kind.WRITES);
    }

    /// Why a change is refused without consent, with the counts of the first losses.
    public String refusal() {
        var losses = losses();
        var named = losses.stream()
                .limit(MAX_NAMED_LOSSES)
                .map(loss -> loss.subject() + ": " + loss.text())
                .collect(Collectors.joining("; "));
        var rest = losses.size() > MAX_NAMED_LOSSES ? "; and %d more".formatted(losses.size() - MAX_NAMED_LOSSES) : "";
        return "nothing was changed, because this loss needs your consent: " + named + rest;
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
