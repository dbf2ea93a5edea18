package io.millrace.sim.cluster;

import io.millrace.sim.workload.Timers;
import io.millrace.sim.workload.mix.TieredWorkloads.Mix;
import io.millrace.tiering.access.TieringConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// What a seed chooses for a run of [ClusterScenario#TIERING]. Sizes are so small, and times so short, that a few
/// seconds make many objects, pages and evictions.
///
/// @param nodes    what happens to the nodes, as in that scenario
/// @param settings the server settings, by which all topics are tiered
record TieringSpec(
        Mix mix,
        ClusterScenario nodes,
        Timers timers,
        TieringConfig config,
        Map<String, String> settings,
        int faultPhaseMs) {

    /// Those that take the longest to simulate are the rarest.
    private static final List<Mix> MIXES = List.of(
            Mix.TOPIC,
            Mix.TOPIC,
            Mix.TOPIC,
            Mix.SIZES,
            Mix.SIZES,
            Mix.SIZES,
            Mix.TRANSACTIONS,
            Mix.TRANSACTIONS,
            Mix.TABLE,
            Mix.TABLE,
            Mix.UNCLEAN_ELECTIONS,
            Mix.UNCLEAN_ELECTIONS,
            Mix.RECREATED_TOPIC,
            Mix.SHARE_GROUPS,
            Mix.QUEUE);

    private static final List<ClusterScenario> NODES = List.of(
            ClusterScenario.FIXED,
            ClusterScenario.FIXED,
            ClusterScenario.FIXED,
            ClusterScenario.REASSIGNMENTS,
            ClusterScenario.REASSIGNMENTS,
            ClusterScenario.DISKS);

    static TieringSpec draw(SplittableRandom random) {
        var mix = MIXES.get(random.nextInt(MIXES.size()));
        var nodes = mix == Mix.UNCLEAN_ELECTIONS ? ClusterScenario.FIXED : NODES.get(random.nextInt(NODES.size()));
        var timers = mix == Mix.TABLE ? Timers.drawShort(random) : Timers.LONG;
        int faultPhaseMs = random.nextInt(4_000, 10_000) * (mix == Mix.UNCLEAN_ELECTIONS ? 2 : 1);
        return new TieringSpec(mix, nodes, timers, drawConfig(random), drawSettings(random), faultPhaseMs);
    }

    /// Whether faults follow each other quickly. Unclean elections need time in which nothing else fails.
    boolean isHurried() {
        return mix != Mix.UNCLEAN_ELECTIONS;
    }

    /// Partitions can move only if there is a node without a replica.
    int nodeCount() {
        return nodes == ClusterScenario.REASSIGNMENTS ? 4 : 3;
    }

    private static TieringConfig drawConfig(SplittableRandom random) {
        int chunkBytes = random.nextInt(100, 1_000);
        var sizes = new TieringConfig.Sizes(chunkBytes * random.nextInt(1, 6), chunkBytes, random.nextInt(2, 6));
        var limits = new TieringConfig.Limits(
                random.nextBoolean() ? 3L * chunkBytes : random.nextInt(3_000, 30_000),
                drawRate(random),
                drawRate(random));
        return new TieringConfig(
                Duration.ofMillis(random.nextInt(1_500, 4_000)),
                Duration.ofMillis(random.nextInt(20, 120)),
                Duration.ZERO,
                false,
                limits,
                sizes);
    }

    private static long drawRate(SplittableRandom random) {
        return random.nextInt(5) == 0 ? random.nextInt(20_000, 100_000) : Long.MAX_VALUE;
    }

    private static Map<String, String> drawSettings(SplittableRandom random) {
        var settings = new TreeMap<String, Object>(NodeSettings.Store.SETTINGS);
        settings.put("log.roll.ms", random.nextInt(200, 2_000));
        settings.put("log.segment.delete.delay.ms", random.nextInt(1_000));
        settings.put("log.cleaner.min.cleanable.ratio", "0.01");
        settings.put("replica.lag.time.max.ms", random.nextInt(1_500, 4_000));
        switch (random.nextInt(8)) {
            case 0 -> {} // only a full disk drops uploaded segments
            case 1, 2 -> settings.put("log.local.retention.bytes", random.nextInt(2_000));
            default -> settings.put("log.local.retention.ms", random.nextInt(1_000));
        }
        if (random.nextInt(5) == 0) settings.put("log.remote.copy.lag.ms", random.nextInt(1_000));
        var texts = new TreeMap<String, String>();
        settings.forEach((name, value) -> texts.put(name, value.toString()));
        return texts;
    }
}
