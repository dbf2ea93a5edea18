package io.millrace.sim.readers;

import io.millrace.model.activity.SplitWaitReport;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.Simulation;
import io.millrace.sim.cluster.Site;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.host.Timeline;
import io.millrace.sim.store.SimBucket;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.SplitWaitsField;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.jspecify.annotations.Nullable;

/// Runs a few [Cell]s of the table in three phases: before the event of their topic, through it, and after a
/// restart of all applications. In each phase, an application must get the records that its twin gets (N5), unless
/// that is a [KnownDifference].
///
/// There are no faults, and records are written only while twins are in the same state. So timing explains no
/// difference.
public final class ReaderSimulation implements Simulation {

    private static final TieringConfig WITH_HISTORY = new TieringConfig(
            Duration.ofHours(1),
            Duration.ofMinutes(10),
            Duration.ofDays(1),
            false,
            new TieringConfig.Limits(1 << 20, Long.MAX_VALUE, Long.MAX_VALUE),
            new TieringConfig.Sizes(2_000, 500, 3));

    /// In place of a retention time.
    private static final int RETENTION_MS = 16_000;

    private final SplittableRandom random;
    private final SimulationContext simulation;
    private final Steps steps;
    private final TopicKind kind;
    private final Site site;
    private final List<Comparison> comparisons = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /// @param trace receives a line for each event of interest; null for none
    public ReaderSimulation(long seed, @Nullable Consumer<String> trace) {
        random = new SplittableRandom(seed);
        simulation = new SimulationContext(random.split(), trace);
        steps = new Steps(new Timeline(simulation.eventQueue()));
        for (var cell : Cell.ofSeed(seed))
            comparisons.add(new Comparison(cell, random.nextInt(3) == 0 ? 400 : 5, simulation));
        kind = comparisons.getFirst().cell.kind();
        int nodes = random.nextInt(5) == 0 ? 3 : 1;
        site = kind == TopicKind.RESTORED || kind == TopicKind.RECREATED
                ? Site.on(new SimBucket(), WITH_HISTORY, 0, simulation, nodes, random.split())
                : new Site(simulation, nodes, 1 + random.nextInt(2), Map.of(), random.split());
    }

    @Override
    public void run() {
        site.watchLogs(() -> {
            var topics = new Topics(kind, started(site), steps, random.split());
            topics.write();
            runPhase(topics, KnownDifference.Phase.BEFORE);
            stop(cell -> cell.presence() == Cell.Presence.STOPPED);
            runEvent(topics);
            topics.write();
            runPhase(topics, KnownDifference.Phase.EVENT);
            stop(_ -> true);
            topics.write();
            runPhase(topics, KnownDifference.Phase.RESTART);
        });
    }

    private Site started(Site cluster) {
        cluster.simulation().endDiskStalls();
        cluster.start();
        steps.await(
                "the cluster starts",
                () -> cluster.isReady() && cluster.image().properties().voters().size() == cluster.size());
        return cluster;
    }

    private void runEvent(Topics topics) {
        simulation.trace(() -> "the event begins: " + kind);
        switch (kind) {
            case GROWN -> {
                for (var each : comparisons) each.twin.onGrowth(topics.partitions(), 2 * topics.partitions());
                topics.write();
                topics.grow();
            }
            case VIEW, TRANSACTIONS -> {
                steps.timeline().runFor(RETENTION_MS);
                topics.deleteRecords(Topics.TESTED);
                topics.deleteRecords(Topics.PLAIN);
            }
            case RECREATED -> {
                for (var each : comparisons) each.twin.ignore(topics.written());
                topics.delete();
                topics.create();
            }
            case RESTORED -> {
                topics.delete();
                if (random.nextBoolean()) {
                    topics.create();
                    topics.write();
                }
                steps.timeline().runFor(random.nextInt(12_000));
                warnings.addAll(topics.restore());
                simulation.trace(warnings::toString);
            }
            case MIRROR -> {
                topics.mirror(
                        site, started(new Site(simulation.newSite(random.split()), 1, 1, Map.of(), random.split())));
                topics.promote();
                stop(_ -> true);
            }
        }
    }

    private void runPhase(Topics topics, KnownDifference.Phase phase) {
        simulation.trace(() -> "applications start: " + phase);
        for (var each : comparisons)
            if (phase != KnownDifference.Phase.BEFORE || each.cell.presence() != Cell.Presence.NEW)
                each.start(topics, random);
        awaitAll("begin", Application::hasBegun);
        // a position that is out of range is reset only after the first fetch
        steps.timeline().runFor(kind == TopicKind.GROWN ? 0 : 4_000);
        topics.write();
        steps.timeline().runFor(3_000);
        steps.timeline()
                .runUntil(Steps.DEADLINE_MS, () -> comparisons.stream().allMatch(each -> isSettled(each, topics)));
        for (var each : comparisons) check(each, phase, topics);
    }

    private boolean isSettled(Comparison comparison, Topics topics) {
        if (!comparison.applications.stream().allMatch(each -> each.isQuiet(topics.partitions()))) return false;
        if (comparison.skipped().isEmpty() || !comparison.tested.isRunning()) return true;
        int before = comparison.tested.processed.size();
        boolean isWaiting = waits(comparison, topics).contains(SplitWaitReport.State.WAITING);
        steps.timeline().runFor(3_000);
        return !isWaiting && comparison.tested.processed.size() == before;
    }

    private void check(Comparison comparison, KnownDifference.Phase phase, Topics topics) {
        var skipped = comparison.skipped();
        var extra = comparison.extra();
        if (!skipped.isEmpty() || !extra.isEmpty()) {
            steps.timeline().runFor(1_000);
            var facts = new KnownDifference.Facts(comparison, phase, site.size(), warnings, waits(comparison, topics));
            var text = "%s, %s: skipped %s, extra %s".formatted(comparison.cell, phase, skipped, extra);
            var known = KnownDifference.find(facts).orElseThrow(() -> new InvariantViolation("N5", text));
            if (facts.waits().contains(SplitWaitReport.State.ABANDONED)) comparison.onLeftWaiting();
            simulation.trace(() -> "known difference %s: %s".formatted(known, text));
        }
        comparison.endPhase();
    }

    /// What `why` would say.
    private List<SplitWaitReport.State> waits(Comparison comparison, Topics topics) {
        var group = comparison.tested.group;
        var request = PrivateTag.SPLIT_WAITS.add(new DescribeGroupsRequestData().setGroups(List.of(group)));
        var described = steps.ok(topics.clientOf(Topics.TESTED)
                .send(
                        SiteClient.coordinatorOf(group),
                        request,
                        5,
                        (DescribeGroupsResponseData all) -> all.groups().getFirst(),
                        DescribeGroupsResponseData.DescribedGroup::errorCode));
        return SplitWaitsField.read(described).stream()
                .map(SplitWaitReport::state)
                .toList();
    }

    private void stop(Predicate<Cell> which) {
        for (var each : comparisons) if (which.test(each.cell)) each.applications.forEach(Application::stop);
        awaitAll("stop", application -> !which.test(application.cell) || !application.isRunning());
    }

    private void awaitAll(String verb, Predicate<Application> condition) {
        steps.await(
                "all applications " + verb,
                () -> comparisons.stream()
                        .flatMap(each -> each.applications.stream())
                        .allMatch(condition));
    }

    @Override
    public String timeAndHost() {
        return simulation.timeAndHost();
    }

    @Override
    public long hash() {
        return simulation.eventQueue().hash();
    }
}
