package io.millrace.faults.soak;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Findings;
import io.millrace.faults.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Starts a cluster of the old release, upgrades it under traffic, disturbs it every minute, and reports.
final class Soak {

    private static final int UPGRADE_MINUTE = 1;

    /// All clients connect at once, and all JVMs are cold. These records are checked, but their waits do not count.
    private static final Duration WARM_UP = Duration.ofSeconds(30);

    private final long startNs = System.nanoTime();
    private final Findings findings = new Findings(startNs);
    private final WriteLatency latency = new WriteLatency();
    private final Trends trends = new Trends();
    private final Demotions demotions = new Demotions();

    /// The longest wait of each minute, by the name of its disturbance.
    private final Map<String, LongSummaryStatistics> longestWaitsMs = new TreeMap<>();

    private final List<Disturbance> applied = new ArrayList<>();
    private final SoakCluster cluster;
    private final Path out;

    private Soak(SoakCluster cluster, Path out) {
        this.cluster = cluster;
        this.out = out;
    }

    /// The arguments are the minutes, the seed, the old and the new distribution, the directory for results, and
    /// the script `sick-node`, which is empty if it cannot run here.
    static void main(String[] args) throws Exception {
        var out = Path.of(args[4]);
        var script = args[5].isEmpty() ? null : new SickNodeScript(Path.of(args[5]), out.resolve("data"));
        var kinds = EnumSet.range(Disturbance.KILL, script == null ? Disturbance.PAUSE_LINK : Disturbance.FROZEN_DISK);
        var cluster = new SoakCluster(Path.of(args[2]), Path.of(args[3]), out, script);
        Shell.killChildrenAtExit();
        cluster.start();
        boolean passed =
                new Soak(cluster, out).run(Integer.parseInt(args[0]), kinds, new Random(Long.parseLong(args[1])));
        System.exit(passed ? 0 : 1);
    }

    private boolean run(int minutes, Set<Disturbance> kinds, Random random) throws Exception {
        var traffic = new Traffic(cluster, findings, latency);
        Thread.sleep(WARM_UP);
        System.out.println("warm-up: " + latency.endSeparateInterval().describe());
        long firstMinuteNs = System.nanoTime();
        var steps = new ArrayList<Disturbance>();
        for (int minute = 0; minute < minutes; minute++) {
            if (steps.isEmpty()) {
                steps.addAll(kinds);
                Collections.shuffle(steps, random);
            }
            var step = minute < UPGRADE_MINUTE
                    ? Disturbance.NONE
                    : minute == UPGRADE_MINUTE ? Disturbance.UPGRADE : steps.removeLast();
            long endNs = firstMinuteNs + TimeUnit.MINUTES.toNanos(minute + 1L);
            if (!runMinute(minute, step, random, endNs)) break;
        }
        return report(traffic.finish());
    }

    /// Returns false if the cluster has not recovered.
    private boolean runMinute(int minute, Disturbance step, Random random, long endNs) throws Exception {
        var impact = Impact.NONE;
        int round = Collections.frequency(applied, step);
        applied.add(step);
        try {
            impact = step.apply(cluster, latency, round, random);
        } catch (IOException e) {
            findings.add(Anomaly.CLIENT_ENDED, step + " in minute " + minute + ": " + e.getMessage());
        }
        try {
            cluster.awaitHealthy();
            TimeUnit.NANOSECONDS.sleep(endNs - System.nanoTime());
            cluster.sample(trends);
        } catch (IOException e) {
            findings.add(Anomaly.NOT_HEALED, step + " in minute " + minute + ": " + e.getMessage());
            return false;
        } finally {
            endMinute(minute, step, impact);
        }
        return true;
    }

    private void endMinute(int minute, Disturbance step, Impact impact) throws IOException {
        var name = step + (impact instanceof Impact.Sickness sick && sick.hitsController() ? " (controller)" : "");
        var title = "minute " + minute + ", " + name
                + (impact.nodes().isEmpty() ? "" : " of " + new TreeSet<>(impact.nodes()));
        var writes = switch (impact) {
            case Impact.Interruption _ -> latency.endInterval();
            case Impact.Sickness(var nodes, var _, var log, var medianWaitMs) -> {
                var separate = latency.endSeparateInterval();
                demotions.onSickness(title, nodes, log, medianWaitMs, (long) separate.longestMs());
                yield separate;
            }
        };
        demotions.onMinute(title, impact.nodes(), cluster.pollLogs());
        longestWaitsMs.computeIfAbsent(name, _ -> new LongSummaryStatistics()).accept((long) writes.longestMs());
        recordMinute(title, writes);
    }

    private void recordMinute(String title, WriteLatency.Summary writes) throws IOException {
        trends.add(Trends.Measure.LATENCY, "longest", writes.longestMs());
        trends.add(Trends.Measure.LATENCY, "p99", writes.p99Ms());
        Files.writeString(out.resolve("trends.csv"), trends.csv());
        Files.writeString(out.resolve("trends.svg"), TrendPlot.svg(trends, applied.size() + " min"));
        Files.write(out.resolve("findings.txt"), violations());
        System.out.printf(
                "%tT %s: %s%s%n",
                System.currentTimeMillis(),
                title,
                writes.describe(),
                violations().isEmpty() ? "" : "; see findings.txt");
    }

    private List<String> violations() {
        var lines = new ArrayList<>(findings.lines());
        lines.addAll(demotions.violations());
        return lines;
    }

    private boolean report(List<String> records) throws IOException {
        var writes = latency.total();
        var lines = new ArrayList<>(records);
        lines.add("in minutes without a sick node: " + writes.describe());
        longestWaitsMs.forEach((name, waits) ->
                lines.add("%d x %s: longest wait %d ms".formatted(waits.getCount(), name, waits.getMax())));
        demotions.onMinute("the final read", Set.of(), cluster.pollLogs());
        lines.add("demotions: " + demotions.lines().size());
        lines.addAll(demotions.lines());
        trends.changes().forEach(change -> lines.add(change.describe()));
        if (trends.changes().isEmpty()) lines.add("trends are unknown: they need a run of an hour");
        lines.addAll(violations());
        boolean passed = findings.isEmpty()
                && demotions.violations().isEmpty()
                && writes.meetsGoal()
                && trends.changes().stream().noneMatch(Trends.Change::isGrowth);
        lines.add(passed ? "passed" : "FAILED");
        Files.write(out.resolve("report.txt"), lines);
        lines.forEach(System.out::println);
        return passed;
    }
}
