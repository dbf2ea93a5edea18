package io.millrace.cli.status;

import static io.millrace.cli.queue.QueueText.known;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.Table;
import io.millrace.cli.queue.QueueText;
import io.millrace.client.cluster.ClusterProblem;
import io.millrace.client.cluster.ClusterState;
import io.millrace.client.cluster.ToleranceText;
import io.millrace.client.queue.QueueCounts;
import io.millrace.client.queue.QueueDescription;
import io.millrace.client.status.ClusterStatus;
import io.millrace.client.status.GroupBacklog;
import io.millrace.client.status.NextStep;
import io.millrace.client.status.Traffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Prints a [ClusterStatus] in at most 25 lines, however large the cluster is.
record StatusScreen(CommandContext context, ClusterStatus status, long nowMs) {

    /// Further groups, queues, problems and steps are only counted.
    private static final int MAX_ROWS = 3;

    private static final String UNKNOWN = "unknown";

    void print() {
        var tolerance = status.tolerance();
        line("health", health());
        line("cluster", size());
        line("survives", tolerance == null ? UNKNOWN : ToleranceText.summary(tolerance));
        line("traffic", traffic());
        line("memory", memory());
        line("backup", backup());
        line("groups", countBehind(status.groups(), GroupBacklog::lag));
        line("queues", countBehind(status.queues(), StatusScreen::length) + countPaused(status.queues()));
        printGroups(furthestBehind(status.groups(), GroupBacklog::lag));
        printQueues(furthestBehind(status.queues(), StatusScreen::length));
        printSteps(NextStep.of(status));
    }

    private String health() {
        var health = status.health();
        if (health == ClusterStatus.Health.UNKNOWN && status.state().quorum().isEmpty())
            return "unknown, but no problem in what you may see";
        var summaries = new ArrayList<>(
                status.problems().stream().map(ClusterProblem::summary).toList());
        if (!status.storageProblems().isEmpty()) summaries.add("the object store has a problem");
        if (health == ClusterStatus.Health.UNKNOWN)
            summaries.addFirst("the object store could not be checked on every node");
        if (summaries.isEmpty()) return health.format();
        var shown = summaries.stream().limit(MAX_ROWS).toList();
        var rest = summaries.size() > MAX_ROWS ? "; and %d more".formatted(summaries.size() - MAX_ROWS) : "";
        return health.format() + ": " + String.join("; ", shown) + rest;
    }

    private String size() {
        var state = status.state();
        return "%d of %s running, %s, %s"
                .formatted(
                        state.countRunningNodes(),
                        CountFormat.format(state.nodes().size(), "node"),
                        CountFormat.format(state.topics().size(), "topic"),
                        CountFormat.format(ClusterState.countPartitions(state.topics()), "partition"));
    }

    private String traffic() {
        var traffic = status.traffic();
        if (traffic == null) return UNKNOWN;
        var both = flow(traffic.in(), "in from", "producer") + ", " + flow(traffic.out(), "out to", "consumer");
        if (traffic.isComplete()) return both;
        return traffic.in().clients() + traffic.out().clients() == 0 ? UNKNOWN : "at least " + both;
    }

    private static String flow(Traffic.Flow flow, String direction, String client) {
        return "%s/s %s %s"
                .formatted(
                        ByteSizeFormat.format(flow.bytesPerSecond()),
                        direction,
                        CountFormat.format(flow.clients(), client));
    }

    /// Of the fullest node.
    private String memory() {
        var all = status.memory();
        if (all == null || all.isEmpty()) return UNKNOWN;
        var fullest = all.getFirst();
        return "%d%% used%s: %s of state, %s of requests%s"
                .formatted(
                        fullest.usedPercent(),
                        status.state().nodes().size() > 1 ? " on node " + fullest.node() : "",
                        ByteSizeFormat.format(fullest.stateBytes()),
                        ByteSizeFormat.format(fullest.requestBytes()),
                        fullest.hasWaiters() ? ", and further requests wait" : "");
    }

    private String backup() {
        var storage = status.storage();
        if (storage == null) return UNKNOWN;
        if (storage.location().isEmpty()) return "none: there is no object store";
        var withoutBackup = storage.silentNodes().isEmpty() ? "none yet" : UNKNOWN;
        var age =
                storage.backupMs().map(timeMs -> DurationFormat.formatShort(Math.max(1_000, nowMs - timeMs)) + " ago");
        return age.orElse(withoutBackup) + ", in " + storage.location().orElseThrow();
    }

    private static String countPaused(@Nullable List<QueueDescription> queues) {
        long paused = queues == null
                ? 0
                : queues.stream().filter(QueueDescription::isKnownToBePaused).count();
        return paused == 0 ? "" : ", %d paused".formatted(paused);
    }

    private static @Nullable Long length(QueueDescription queue) {
        return QueueCounts.unfinished(queue.partitions());
    }

    private <T> String countBehind(@Nullable List<T> all, Function<T, @Nullable Long> backlog) {
        if (all == null) return UNKNOWN;
        if (all.isEmpty()) return status.gaps().isEmpty() ? "none" : "none found";
        long unknown = all.stream().filter(each -> backlog.apply(each) == null).count();
        long behind =
                all.stream().filter(each -> mayBeBehind(backlog.apply(each))).count() - unknown;
        return "%d of %d behind".formatted(behind, all.size())
                + (unknown == 0 ? "" : ", %d unknown".formatted(unknown));
    }

    private static <T> List<T> furthestBehind(@Nullable List<T> all, Function<T, @Nullable Long> backlog) {
        if (all == null) return List.of();
        return all.stream()
                .filter(each -> mayBeBehind(backlog.apply(each)))
                .limit(MAX_ROWS)
                .toList();
    }

    private static boolean mayBeBehind(@Nullable Long backlog) {
        return !Objects.equals(backlog, 0L);
    }

    private void printGroups(List<GroupBacklog> groups) {
        var table = new Table("GROUP", "LAG", "MEMBERS");
        for (var group : groups) table.addRow(group.group(), known(group.lag()), known(group.members()));
        if (!groups.isEmpty()) print(table);
    }

    private void printQueues(List<QueueDescription> queues) {
        var table = new Table("QUEUE", "READY", "IN FLIGHT", "RETRYING", "OLDEST", "WORKERS");
        for (var queue : queues) {
            var counts = queue.counts();
            table.addRow(
                    queue.name(),
                    known(counts.ready()),
                    known(counts.inFlight()),
                    known(counts.retrying()),
                    QueueText.oldest(counts, nowMs),
                    known(queue.workers() == null ? null : queue.workers().size()));
        }
        if (!queues.isEmpty()) print(table);
    }

    private void printSteps(List<NextStep> steps) {
        context.out().println("");
        if (steps.isEmpty())
            line("next", status.gaps().isEmpty() ? "nothing to do" : "nothing to do, as far as could be checked");
        var label = "next";
        int shown = steps.size() > MAX_ROWS ? MAX_ROWS - 1 : steps.size();
        for (var step : steps.subList(0, shown)) {
            line(label, step.finding());
            line("", "  " + context.replaceProgramName(step.action()));
            label = "";
        }
        if (shown < steps.size())
            line("", context.replaceProgramName("%d more in: millrace status --json".formatted(steps.size() - shown)));
    }

    private void print(Table table) {
        context.out().println("");
        table.print(context.out(), context.supportsStyle());
    }

    private void line(String label, String text) {
        context.out().println("%-9s %s".formatted(label, text));
    }
}
