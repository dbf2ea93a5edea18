package io.millrace.client.plan;

import io.millrace.client.ClientException;
import io.millrace.client.FieldNames;
import io.millrace.client.RequestSender;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The changes that an administrative operation makes. A dry run checks and prints the plan that a real run executes.
///
/// The order of the steps is safe to interrupt: after any step no record is at risk, and the same operation plans
/// the remaining steps. `CostSurvey.of(kafka, plan)` counts the [Costs] of a plan.
///
/// @param steps    empty if the cluster is as wanted
/// @param warnings what the user should know, as parts of sentences
public record Plan(List<Step> steps, List<String> warnings) {

    public Plan {
        steps = List.copyOf(steps);
        warnings = List.copyOf(warnings);
    }

    public static Plan of(Step... steps) {
        return of(List.of(steps));
    }

    public static Plan of(List<? extends Step> steps) {
        return new Plan(List.copyOf(steps), List.of());
    }

    /// Checks the whole plan, and then makes its changes.
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        check(kafka, false);
        runChecked(kafka);
    }

    /// Makes the changes of a plan that has passed [#check].
    public void runChecked(RequestSender kafka) throws IOException, InterruptedException {
        for (var step : steps) step.run(kafka);
    }

    /// Changes nothing.
    ///
    /// @throws ClientException if the user lacks a permission, or the cluster would refuse a step
    public void check(RequestSender kafka) throws IOException, InterruptedException {
        check(kafka, true);
    }

    /// Before a real run, the only permission of a single step is left to the cluster: its refusal changes nothing
    /// either, and is in the audit log.
    public void check(RequestSender kafka, boolean isDryRun) throws IOException, InterruptedException {
        var needed = steps.stream().flatMap(step -> step.permissions().stream()).toList();
        if (isDryRun || steps.size() > 1 || needed.size() > 1) PermissionCheck.require(kafka, needed);
        for (var step : steps) step.validate(kafka);
    }

    /// Checks the plan for a user that may only look: a missing permission becomes a warning.
    public Plan preview(RequestSender kafka) throws IOException, InterruptedException {
        try {
            check(kafka);
            return this;
        } catch (ClientException e) {
            if (!e.isMissingRight()) throw e;
            return then(new Plan(List.of(), List.of(e.failure().detail())));
        }
    }

    /// See [Step#ifUndoable].
    public Plan ifUndoable() {
        return new Plan(steps.stream().map(Step::ifUndoable).toList(), warnings);
    }

    /// This plan, followed by another plan.
    public Plan then(Plan next) {
        return new Plan(
                Stream.concat(steps.stream(), next.steps.stream()).toList(),
                Stream.concat(warnings.stream(), next.warnings.stream()).toList());
    }

    public List<String> descriptions() {
        return steps.stream().flatMap(step -> step.descriptions().stream()).toList();
    }

    /// The JSON of a dry run.
    public Map<String, @Nullable Object> toJson(FieldNames names, Costs costs) {
        return names.object()
                .put("dry_run", true)
                .put("costs", costs.toJson(names))
                .put("steps", descriptions())
                .put("warnings", warnings)
                .values();
    }
}
