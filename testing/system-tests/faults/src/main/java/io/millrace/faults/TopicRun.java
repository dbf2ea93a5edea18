package io.millrace.faults;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Checker;
import io.millrace.checker.Findings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Runs several rounds of faults on one topic, and then checks what its clients saw.
final class TopicRun {

    private static final int PARTITIONS = 6;
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(1);

    private static final Map<String, String> TOPIC_CONFIG =
            Map.of("min.insync.replicas", "2", "max.message.bytes", Integer.toString(TopicClients.MAX_MESSAGE_BYTES));

    private final RunContext context;
    private final Findings findings;
    private final TestTopic topic;
    private final Path directory;
    private final TopicClients clients;
    private final Nemesis nemesis;
    private final List<FaultRound> rounds = new ArrayList<>();

    TopicRun(int number, RunContext context) throws IOException {
        var random = new SplittableRandom(context.options().seed() + number);
        this.context = context;
        this.findings = context.findings();
        this.topic =
                new TestTopic("topic-" + number, PARTITIONS, context.network().bootstrapServers());
        this.directory = Files.createDirectories(context.options().outputDir().resolve(topic.name()));
        this.clients = new TopicClients(topic, directory, findings, random.split());
        this.nemesis = new Nemesis(context, random.split());
    }

    /// Runs a round for each fault, and adds the measurements to the summaries.
    void run(List<String> faults, OutageSummary probe, OutageSummary user) throws Exception {
        var settings = new HashMap<>(TOPIC_CONFIG);
        settings.putAll(context.options().topicSettings());
        context.cluster().create(topic.name(), topic.partitions(), settings);
        clients.startMeasured();
        if (!context.options().measures()) clients.startOthers();
        try {
            nemesis.awaitRecovery("the start", clients, System.nanoTime());
            for (var fault : faults) rounds.add(nemesis.runRound(fault, topic, clients));
            stopAndRead(true);
        } catch (Nemesis.NotHealed e) {
            findings.add(Anomaly.NOT_HEALED, e.getMessage() + ", at " + findings.time(System.nanoTime()));
            stopAndRead(false);
        }
        checkHistories(probe, user);
    }

    /// Stops the clients, and reads the topic when nothing is written any more.
    ///
    /// @param hasRecovered whether the cluster has recovered: then all consumers and replicas must reach the end;
    ///                     otherwise only readable records are checked
    private void stopAndRead(boolean hasRecovered) throws Exception {
        clients.stopWriting();
        var ends = FinalRead.readAll(topic, clients.newHistory("last"), CATCH_UP_TIMEOUT);
        if (ends.size() < topic.partitions()) {
            findings.add(
                    Anomaly.NOT_HEALED,
                    "of %s only partitions %s can be read to the end".formatted(topic.name(), ends.keySet()));
        }
        if (hasRecovered && !ConditionWait.until(CATCH_UP_TIMEOUT, () -> haveRead(ends))) {
            findings.add(Anomaly.NOT_HEALED, "a consumer of " + topic.name() + " does not reach the end");
        }
        clients.stopReading();
        if (!hasRecovered) return;
        for (int partition = 0; partition < topic.partitions(); partition++) compareReplicas(partition);
    }

    private boolean haveRead(Map<Integer, Long> ends) {
        return ends.entrySet().stream().allMatch(end -> clients.haveRead(end.getKey(), end.getValue()));
    }

    private void compareReplicas(int partition) throws Exception {
        var partitionDirs = IntStream.rangeClosed(1, context.nodes().count())
                .mapToObj(node -> context.nodes().partitionDir(node, topic.name(), partition))
                .toList();
        boolean areEqual = ConditionWait.until(
                CATCH_UP_TIMEOUT,
                () -> ReplicaComparison.endOffsets(partitionDirs).stream()
                                .distinct()
                                .count()
                        == 1);
        if (!areEqual) {
            findings.add(
                    Anomaly.NOT_HEALED,
                    "the replicas of partition %d end at %s"
                            .formatted(partition, ReplicaComparison.endOffsets(partitionDirs)));
        }
        var difference = ReplicaComparison.firstDifference(partitionDirs);
        if (!difference.isEmpty()) {
            findings.add(Anomaly.REPLICAS_DIFFER, "partition %d: %s".formatted(partition, difference));
        }
    }

    private void checkHistories(OutageSummary probe, OutageSummary user) throws Exception {
        var files = clients.closeHistories();
        var names = files.stream()
                .map(file -> file.getFileName().toString().replace(".history", ""))
                .toList();
        var checker = new Checker(findings, names);
        var probeWindows = new OutageWindows(TopicClients.PROBE, rounds);
        var userWindows = new OutageWindows(TopicClients.USER, rounds);
        HistoryFile.replay(files, (history, event) -> {
            checker.onEvent(history, event);
            probeWindows.onEvent(history, event);
            userWindows.onEvent(history, event);
        });
        checker.finish();
        probe.add(rounds, probeWindows);
        user.add(rounds, userWindows);
        context.log("%s: %,d records acknowledged, %,d reads"
                .formatted(topic.name(), checker.ackedRecords(), checker.readRecords()));
        if (findings.isEmpty()) {
            for (var file : files) Files.delete(file);
            Files.delete(directory);
            context.cluster().delete(topic.name());
        }
    }
}
