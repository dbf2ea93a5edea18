package io.millrace.faults.soak;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Findings;
import io.millrace.faults.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Lets a cluster live through a year of short days, and reports whether it has aged.
final class Year {

    /// A day waits while this many visits, replays and restarts are under way.
    private static final int MAX_TASKS = 4;

    private static final int QUARTER = 3 * ShortDays.MONTH;

    private final Findings findings = new Findings(System.nanoTime());
    private final ExecutorService threads =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private final List<Future<?>> tasks = new ArrayList<>();
    private final YearCluster cluster;
    private final ShortDays days;
    private final Path out;
    private final YearTraffic traffic;
    private final DailyUsers users;
    private final YearSamples samples;
    private final List<Replay> replaysOfKept;

    /// The replays from the start of each day, by their time on the wall clock.
    private final NavigableMap<Long, List<Replay>> recentReplays = new TreeMap<>();

    @FunctionalInterface
    private interface Task {
        void run() throws Exception;
    }

    private Year(YearCluster cluster, ShortDays days, Path out) throws Exception {
        this.cluster = cluster;
        this.days = days;
        this.out = out;
        var admin = cluster.administrator();
        traffic = new YearTraffic(cluster, days, findings);
        users = new DailyUsers(admin, cluster.password());
        samples = new YearSamples(cluster, admin, out);
        replaysOfKept = traffic.replaysOfKept();
    }

    /// The arguments are the number of days, the milliseconds of a day, the first port, the distribution, and the
    /// directory for results.
    static void main(String[] args) throws Exception {
        Shell.killChildrenAtExit();
        var days = new ShortDays(Long.parseLong(args[1]));
        var out = Path.of(args[4]);
        var cluster = new YearCluster(Path.of(args[3]), out, Integer.parseInt(args[2]), days);
        cluster.start();
        var year = new Year(cluster, days, out);
        var lines = year.run(Integer.parseInt(args[0]));
        boolean passed = year.findings.isEmpty() && !year.samples.hasGrown();
        lines.add(passed ? "passed" : "FAILED");
        Files.write(out.resolve("report.txt"), lines);
        lines.forEach(System.out::println);
        System.exit(passed ? 0 : 1);
    }

    /// Returns the lines of the report.
    private List<String> run(int lastDay) {
        var lines = new ArrayList<String>();
        int day = 1;
        try {
            users.create(day);
            for (; day <= lastDay; day++) {
                live(day);
                if (day % YearSamples.INTERVAL_DAYS == 0) sample(day);
                else if (day % 2 == 0 && YearSamples.isCompared(day, lastDay)) measureIdleCpu();
            }
            awaitTasks(0);
            for (var replay : replaysOfKept) replay.run(cluster.clients("soak"));
            lines.addAll(traffic.finish());
        } catch (Exception e) {
            e.printStackTrace();
            findings.add(Anomaly.CLIENT_ENDED, "day " + day + ": " + e);
        }
        for (var node : cluster.nodes()) if (!node.isAlive()) findings.add(Anomaly.NODE_ENDED, node.name());
        lines.addAll(report());
        return lines;
    }

    private List<String> report() {
        return Stream.concat(samples.describe().stream(), findings.lines().stream())
                .toList();
    }

    /// The third and the twelfth month have the same place in their quarters, so that they can be compared.
    private void live(int day) throws Exception {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(days.dayMs());
        users.create(day + 1); // all nodes know the user by tomorrow
        start(() -> {
            traffic.visitors().visit(cluster.clients(DailyUsers.name(day)));
            users.delete(day);
        });
        if (day % QUARTER == 31) start(() -> cluster.restart(1, "TERM"));
        if (day % QUARTER == 41) start(() -> cluster.restart(2, "KILL"));
        long nowMs = System.currentTimeMillis();
        recentReplays.put(nowMs, traffic.replaysOfRecent());
        recentReplays.headMap(nowMs - days.ms(ShortDays.MONTH / 2)).clear();
        if (day % ShortDays.MONTH == 21) replay(recentReplays.firstEntry().getValue());
        if (day % ShortDays.MONTH == 23) replay(replaysOfKept);
        traffic.write(day);
        awaitTasks(MAX_TASKS - 1);
        TimeUnit.NANOSECONDS.sleep(endNs - System.nanoTime());
    }

    private void replay(List<Replay> replays) {
        start(() -> {
            for (var replay : replays) replay.run(cluster.clients("soak"));
        });
    }

    private void measureIdleCpu() throws Exception {
        awaitTasks(0);
        samples.measureIdleCpu();
    }

    private void sample(int day) throws Exception {
        awaitTasks(0);
        var line = samples.sample(day);
        Files.write(out.resolve("report.txt"), report());
        System.out.printf(
                "%tT day %d: %s%s%n",
                System.currentTimeMillis(), day, line, findings.isEmpty() ? "" : "; " + findings.counts());
    }

    private void start(Task task) {
        tasks.add(threads.submit(() -> {
            task.run();
            return null;
        }));
    }

    /// Waits until at most `limit` tasks are under way, and throws the failure of a task that has ended.
    private void awaitTasks(int limit) throws Exception {
        while (true) {
            for (var all = tasks.iterator(); all.hasNext(); ) {
                var task = all.next();
                if (!task.isDone()) continue;
                all.remove();
                task.get();
            }
            if (tasks.size() <= limit) return;
            traffic.keepBusy();
            Thread.sleep(10);
        }
    }
}
