package io.millrace.sim.link;

import io.millrace.config.CoordinatorSettings;
import io.millrace.sim.cluster.Simulation;
import io.millrace.sim.cluster.Site;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.host.Timeline;
import io.millrace.sim.link.LinkRunSpec.Feature;
import io.millrace.sim.workload.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Simulates two clusters and a link. While clients write and everything fails, an operator promotes the mirrors
/// or fails them over, reverses the link, and does so again from the other side.
public final class LinkSimulation implements Simulation {

    private final SplittableRandom random;
    private final SimulationContext first;
    private final LinkRun run;
    private final LinkOperator operator;
    private final LinkNemesis nemesis;
    private final MirrorChecker checker;
    private final MovingGroups members;
    private final LateTopics lateTopics;
    private final List<GroupOffsets> groups = new ArrayList<>();

    /// @param trace receives a line for each event of interest; null for none
    public LinkSimulation(long seed, @Nullable Consumer<String> trace) {
        random = new SplittableRandom(seed);
        var spec = LinkRunSpec.draw(random.split());
        first = new SimulationContext(random.split(), trace);
        var second = first.newSite(random.split());
        run = new LinkRun(
                spec,
                new Timeline(first.eventQueue()),
                List.of(drawRegion(first, spec, seed, random.split()), drawRegion(second, spec, seed, random.split())));
        operator = new LinkOperator(run, random.split());
        nemesis = new LinkNemesis(run, random.split());
        checker = new MirrorChecker(run);
        members = new MovingGroups(run, random.split());
        lateTopics = new LateTopics(run, random.split());
    }

    private static Region drawRegion(
            SimulationContext simulation, LinkRunSpec spec, long seed, SplittableRandom random) {
        int size = random.nextInt(5) < 3 ? 1 : spec.has(Feature.MOVED_PARTITIONS) ? 4 : 3;
        int loops = random.nextInt(3) == 0 ? 2 : 1;
        var settings = new TreeMap<>(Timers.dormancy(seed));
        settings.putAll(Map.of(
                CoordinatorSettings.OFFSETS_PARTITIONS.name(),
                "1",
                CoordinatorSettings.TRANSACTION_PARTITIONS.name(),
                "1",
                CoordinatorSettings.SHARE_PARTITIONS.name(),
                "1",
                "replica.lag.time.max.ms",
                Integer.toString(random.nextInt(1_500, 6_000))));
        boolean isTiered = spec.has(Feature.TIERING) && random.nextInt(3) > 0;
        return new Region(
                isTiered
                        ? Site.tiered(simulation, size, loops, settings, random.split())
                        : new Site(simulation, size, loops, settings, random.split()),
                random.split());
    }

    @Override
    public void run() {
        run.primary().site.watchLogs(() -> {
            first.trace(run.spec::toString);
            startClusters();
            startClients();
            nemesis.start();
            nemesis.onStage(0);
            run.timeline.runFor(random.nextInt(1_000));
            operator.create(lateTopics.startMs());
            if (run.spec.has(Feature.PAUSES)) operator.startPauses();
            while (run.term < run.spec.cutovers()) cutOver();
            finish();
        });
    }

    private void startClusters() {
        for (var region : run.regions) {
            region.addObserver(checker);
            region.site.start();
        }
        run.await(
                "L3",
                () -> "the clusters have started",
                () -> run.regions.stream().allMatch(region -> region.site.isReady()));
        createTopic(
                LinkRunSpec.EVENTS,
                random.nextInt(4) == 0 ? 2 : 1,
                Map.of("segment.ms", Integer.toString(random.nextInt(2_000, 20_000))));
        createTopic(
                LinkRunSpec.TABLE,
                1,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "min.cleanable.dirty.ratio",
                        "0.01",
                        "segment.ms",
                        Integer.toString(random.nextInt(300, 3_000)),
                        "delete.retention.ms",
                        Long.toString(run.spec.tombstoneMs())));
        if (run.spec.has(Feature.RECREATED_TOPIC)) createTopic(FinalChecks.RECREATED, 1, Map.of());
        if (run.spec.has(Feature.VIEWS))
            createTopic(
                    LinkRunSpec.VIEW, -1, Map.of("view.source", LinkRunSpec.EVENTS, "view.filter", "region = 'EU'"));
    }

    private void createTopic(String name, int partitions, Map<String, String> settings) {
        run.insist(
                "the creation of " + name,
                () -> operator.admin(run.primary()).createTopic(name, partitions, -1, settings));
    }

    private void startClients() {
        for (var partition : run.primary().partitions()) new MovingProducer(run, partition, random.split()).start();
        if (run.spec.has(Feature.ADDED_PARTITIONS))
            new MovingProducer(
                            run,
                            new TopicPartition(
                                    LinkRunSpec.EVENTS,
                                    run.primary().partitions(LinkRunSpec.EVENTS).size()),
                            random.split())
                    .start();
        if (run.spec.has(Feature.TRANSACTIONS))
            for (var region : run.regions) new TransactionWriter(run, region, random.split()).start();
        if (run.spec.has(Feature.GROUPS)) groups.add(new GroupOffsets(run, false, random.split()));
        if (run.spec.has(Feature.SHARE_GROUPS)) groups.add(new GroupOffsets(run, true, random.split()));
        groups.forEach(GroupOffsets::start);
        if (run.spec.has(Feature.MEMBERS)) members.start();
        lateTopics.start();
        new TopicChanges(run, random.split()).start();
    }

    private void cutOver() {
        nemesis.onStage(2 * run.term + 1);
        operator.operate();
        if (run.spec.has(Feature.FAILOVERS) && random.nextInt(4) > 0) failOver();
        else promote();
        if (!run.isStandbyLost) operator.reverse();
    }

    private void promote() {
        var offsetChecks =
                groups.stream().map(GroupOffsets::expectAfterPromotion).toList();
        var lateCheck = lateTopics.expectAtStandby(operator);
        operator.promote();
        lateCheck.run();
        endTerm();
        offsetChecks.forEach(Runnable::run);
        checker.checkPromotion();
    }

    /// The source is down, or cut off, or goes on as if nothing had happened. A promotion may be under way.
    private void failOver() {
        var source = run.primary();
        if (random.nextInt(4) == 0) operator.beginPromotion();
        run.timeline.runFor(random.nextInt(300));
        if (random.nextBoolean()) nemesis.separate();
        run.timeline.runFor(random.nextInt(1 << random.nextInt(12)));
        boolean isDown = random.nextInt(3) == 0;
        source.faults.setDown(isDown);
        operator.failOver();
        endTerm();
        run.isStandbyLost = isDown && run.term == run.spec.cutovers() && random.nextBoolean();
        source.faults.setDown(run.isStandbyLost);
        nemesis.reconnect();
    }

    private void endTerm() {
        run.term++;
        nemesis.onStage(2 * run.term);
        run.isForwarding = false;
        run.primary().trace(() -> "the topics are written here");
        run.timeline.runFor(random.nextInt(1_200));
    }

    private void finish() {
        run.timeline.runFor(random.nextInt(800));
        nemesis.stop();
        run.stopClients();
        var checks = new FinalChecks(run, operator);
        checks.awaitRecovery();
        checks.checkRecords();
        if (run.isStandbyLost) return;
        lateTopics.expectAtStandby(operator).run();
        if (run.spec.has(Feature.MEMBERS)) members.awaitMove(operator);
        groups.forEach(GroupOffsets::awaitCopies);
        if (run.spec.has(Feature.LONG_SILENCE)) checks.checkSilence(nemesis);
        if (run.spec.has(Feature.RECREATED_TOPIC)) checks.checkRecreatedTopic();
    }

    @Override
    public String timeAndHost() {
        return first.timeAndHost();
    }

    @Override
    public long hash() {
        return first.eventQueue().hash();
    }
}
