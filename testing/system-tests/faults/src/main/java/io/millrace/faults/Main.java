package io.millrace.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// Runs rounds of faults against a cluster of real processes and prints what the checker found. The exit code
/// is 1 if it found anything. Started by `testing/system-tests/cluster-faults` in the network namespace of the
/// clients, with [Options].
final class Main {

    /// Rounds on one topic. After these, all its records are checked, and a new topic is used.
    private static final int ROUNDS_PER_TOPIC = 10;

    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    void main(String[] args) throws Exception {
        var options = Options.of(args);
        var context = RunContext.of(options);
        var findings = context.findings();
        for (int node = 1; node <= options.nodes(); node++) context.nodes().start(node);
        var cluster = context.cluster();
        if (!ConditionWait.until(START_TIMEOUT, () -> cluster.isHealthy() && cluster.hasEnoughVoters()))
            throw new IOException("the cluster did not become ready");

        var probe = new OutageSummary("probe with a timeout of 1 s");
        var user = new OutageSummary("java client with defaults");
        var faults = faults(options);
        int topicNumber = 0;
        for (int first = 0; first < faults.size(); first += ROUNDS_PER_TOPIC) {
            var chunk = faults.subList(first, Math.min(faults.size(), first + ROUNDS_PER_TOPIC));
            new TopicRun(++topicNumber, context).run(chunk, probe, user);
            if (!findings.isEmpty() && !options.continuesAfterFindings()) break;
        }

        var lines = new ArrayList<String>();
        lines.addAll(probe.lines());
        if (options.measures()) lines.addAll(user.lines());
        lines.addAll(context.metadataOutage().lines());
        lines.addAll(findings.isEmpty() ? List.of("nothing was found") : findings.lines());
        Files.write(options.outputDir().resolve("summary.txt"), lines);
        lines.forEach(System.out::println);
        System.exit(findings.isEmpty() ? 0 : 1);
    }

    /// The fault of each round. Every fault is used once before any is repeated.
    private static List<String> faults(Options options) {
        var random = new Random(options.seed());
        var faults = new ArrayList<String>();
        while (faults.size() < options.rounds()) {
            var all = new ArrayList<>(options.faults());
            Collections.shuffle(all, random);
            faults.addAll(all);
        }
        return faults.subList(0, options.rounds());
    }
}
