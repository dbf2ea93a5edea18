package io.millrace.cli.apply;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.cost.CostSurvey;
import io.millrace.client.plan.Costs;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.topic.CreateTopics;
import io.millrace.client.topic.TopicSpec;
import io.millrace.model.owner.OwnedObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;

/// The plans of a file, in a row. Each plan is checked when it is added, and no plan runs before all are added.
final class Changes {

    /// One request creates topics until they have this many partitions.
    private static final int PARTITIONS_PER_REQUEST = 200;

    private static final long PROGRESS_INTERVAL_NS = Duration.ofSeconds(2).toNanos();

    private final AdminCommand command;
    private final RequestSender kafka;
    private final Claims claims;
    private final List<Step> steps = new ArrayList<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    Changes(AdminCommand command, Claims claims) throws Exception {
        this.claims = claims;
        this.command = command;
        this.kafka = command.kafka();
    }

    RequestSender kafka() {
        return kafka;
    }

    Claims claims() {
        return claims;
    }

    /// An error names the line of the entry.
    void add(Entry entry, Callable<Plan> planning) throws CommandException {
        try {
            add(planning.call());
        } catch (Exception e) {
            var failure = command.explain(e);
            // the cluster's own words name the object
            var cause = (e instanceof ClientException ? e : failure).getMessage();
            throw new CommandException(failure.exitCode(), entry.place() + ": " + cause, failure.hint(), e);
        }
    }

    void add(Plan plan) throws IOException, InterruptedException {
        plan.check(kafka);
        warnings.addAll(plan.warnings());
        for (var step : plan.steps()) {
            if (step instanceof CreateTopics(var next)
                    && !steps.isEmpty()
                    && steps.getLast() instanceof CreateTopics(var earlier)
                    && partitions(earlier) + partitions(next) <= PARTITIONS_PER_REQUEST)
                steps.set(
                        steps.size() - 1,
                        new CreateTopics(
                                Stream.concat(earlier.stream(), next.stream()).toList()));
            else steps.add(step);
        }
    }

    /// Adds a plan of `--prune`, unless the user lacks a permission for it. Returns whether it was added.
    boolean prune(List<OwnedObject> objects, Plan plan) throws IOException, InterruptedException {
        if (plan.steps().isEmpty() || objects.isEmpty()) return false;
        try {
            add(plan);
        } catch (ClientException e) {
            if (!e.isMissingRight()) throw e;
            for (var object : objects)
                warn("%s stays: %s".formatted(object, e.failure().detail()));
            return false;
        }
        objects.forEach(claims::onPruned);
        return true;
    }

    /// Removes the names of what the user may not delete, with a warning.
    void retainPermitted(Collection<String> names, String noun, Function<String, Permission> needed)
            throws IOException, InterruptedException {
        var missing = new HashSet<>(
                PermissionCheck.missing(kafka, names.stream().map(needed).toList()));
        for (var name : List.copyOf(names)) {
            if (!missing.contains(needed.apply(name))) continue;
            names.remove(name);
            warn("%s %s stays: you may not delete it".formatted(noun, name));
        }
    }

    Costs costs() throws InterruptedException {
        return new Costs(Stream.concat(CostSurvey.of(kafka, plan()).all().stream(), claims.losses().stream())
                .toList());
    }

    private static int partitions(List<TopicSpec> topics) {
        return topics.stream()
                .mapToInt(topic -> Objects.requireNonNullElse(topic.partitions(), 1))
                .sum();
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    Plan plan() {
        return new Plan(steps, List.copyOf(warnings));
    }

    void run(boolean acceptsNoUndo) throws Exception {
        int all = plan().descriptions().size();
        long done = 0;
        long reportedNs = System.nanoTime();
        try {
            for (var step : steps) {
                (acceptsNoUndo ? step : step.ifUndoable()).run(kafka);
                done += step.descriptions().size();
                if (System.nanoTime() - reportedNs < PROGRESS_INTERVAL_NS) continue;
                command.note("%d of %d changes are made".formatted(done, all));
                reportedNs = System.nanoTime();
            }
        } finally {
            if (done < all)
                command.note("stopped after %d of %d changes; the same command makes the rest".formatted(done, all));
        }
    }
}
