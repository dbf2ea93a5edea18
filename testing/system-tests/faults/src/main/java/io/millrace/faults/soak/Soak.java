package io.millrace.faults.soak;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Findings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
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
    private final SoakCluster cluster;
    private final Path out;

    private Soak(SoakCluster cluster, Path out) {
        this.cluster = cluster;
        this.out = out;
    }

    /// The arguments are the minutes, the seed, the old and the new distribution, and the directory for results.
    static void main(String[] args) throws Exception {
        var out = Path.of(args[4]);
        var cluster = new SoakCluster(Path.of(args[2]), Path.of(args[3]), out);
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        cluster.start();
        boolean passed = new Soak(cluster, out).run(Integer.parseInt(args[0]), new Random(Long.parseLong(args[1])));
        System.exit(passed ? 0 : 1);
    }

    private boolean run(int minutes, Random random) throws Exception {
        var traffic = new Traffic(cluster, findings, latency);
        Thread.sleep(WARM_UP);
        System.out.println("warm-up: " + latency.endWarmUp().describe());
        long firstMinuteNs = System.nanoTime();
        var steps = new ArrayList<Disturbance>();
        for (int minute = 0; minute < minutes; minute++) {
            if (steps.isEmpty()) {
                steps.addAll(EnumSet.range(Disturbance.KILL, Disturbance.PAUSE_LINK));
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
        try {
            step.apply(cluster, random);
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
        }
        recordMinute(minute, step);
        return true;
    }

    private void recordMinute(int minute, Disturbance step) throws IOException {
        var writes = latency.endInterval();
        trends.add(Trends.Measure.LATENCY, "longest", writes.longestMs());
        trends.add(Trends.Measure.LATENCY, "p99", writes.p99Ms());
        Files.writeString(out.resolve("trends.csv"), trends.csv());
        Files.writeString(out.resolve("trends.svg"), TrendPlot.svg(trends));
        Files.write(out.resolve("findings.txt"), findings.lines());
        System.out.printf(
                "%tT minute %d, %s: %s%s%n",
                System.currentTimeMillis(),
                minute,
                step,
                writes.describe(),
                findings.isEmpty() ? "" : "; " + findings.counts());
    }

    private boolean report(List<String> records) throws IOException {
        var writes = latency.total();
        var lines = new ArrayList<>(records);
        lines.add(writes.describe());
        trends.changes().forEach(change -> lines.add(change.describe()));
        if (trends.changes().isEmpty()) lines.add("trends are unknown: they need a run of an hour");
        lines.addAll(findings.lines());
        boolean passed = findings.isEmpty()
                && writes.meetsGoal()
                && trends.changes().stream().noneMatch(Trends.Change::isGrowth);
        lines.add(passed ? "passed" : "FAILED");
        Files.write(out.resolve("report.txt"), lines);
        lines.forEach(System.out::println);
        return passed;
    }
}
