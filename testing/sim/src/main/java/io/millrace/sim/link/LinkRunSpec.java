package io.millrace.sim.link;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// What a seed chooses for a [LinkSimulation].
///
/// @param cutovers      how often the topics move to the other cluster
/// @param faultStage    the faults begin before the link is created (0), the first cutover (1), its reversal (2),
///                      and so on
/// @param tombstoneMs   `delete.retention.ms` of the compacted topic
/// @param crashPercent  the share of the steps of a cutover after which a node crashes
record LinkRunSpec(
        int cutovers, int faultStage, int faultPhaseMs, long tombstoneMs, int crashPercent, Set<Feature> features) {

    /// A topic that is not compacted.
    static final String EVENTS = "events";

    static final String TABLE = "table";
    static final String VIEW = "view";
    static final List<String> TOPICS = List.of(EVENTS, TABLE);

    enum Feature {
        TRANSACTIONS(50),
        FORWARDING(50),
        FAILOVERS(60),
        DELETED_RECORDS(25),
        ADDED_PARTITIONS(20),
        MOVED_PARTITIONS(15),
        GROUPS(35),
        SHARE_GROUPS(10),
        VIEWS(20),
        EXPIRY(25),
        PAUSES(20),
        TIERING(8),
        CUTS(60),
        LONG_SILENCE(4),
        RECREATED_TOPIC(4),
        RATE_LIMIT(12),
        MEMBERS(30),
        LATE_TOPICS(30),
        START_TIME(30);

        /// The share of the runs that have it.
        private final int percent;

        Feature(int percent) {
            this.percent = percent;
        }
    }

    static LinkRunSpec draw(SplittableRandom random) {
        var features = EnumSet.noneOf(Feature.class);
        for (var feature : Feature.values()) if (random.nextInt(100) < feature.percent) features.add(feature);
        long tombstoneMs = features.contains(Feature.EXPIRY) ? random.nextInt(1_000, 4_000) : TimeUnit.DAYS.toMillis(1);
        int cutovers = random.nextInt(4) > 0 ? 1 : random.nextInt(5) > 0 ? 2 : 3;
        return new LinkRunSpec(
                cutovers,
                random.nextInt(2 * cutovers + 1),
                random.nextInt(2_000, random.nextInt(8) == 0 ? 20_000 : 6_000),
                tombstoneMs,
                random.nextInt(30),
                features);
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }
}
