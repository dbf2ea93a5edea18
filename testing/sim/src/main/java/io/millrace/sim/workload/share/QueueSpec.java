package io.millrace.sim.workload.share;

import io.millrace.config.GroupSettings;
import io.millrace.config.TopicSettings;
import io.millrace.sim.workload.TopicSpec;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Which features of queues a run uses together. Dead letters are always on.
///
/// @param backoffMs     the pause after a first delivery; later pauses are twice as long
/// @param ttlMs         -1 if jobs do not expire
/// @param hasView       whether a second group consumes a view
/// @param isDeleting    whether `retention.consumers` names the groups
/// @param clockErrorMs  by how much the producer's clock is wrong
record QueueSpec(
        boolean byKey,
        boolean byPriority,
        int backoffMs,
        int ttlMs,
        boolean hasDelays,
        boolean hasView,
        boolean isDeleting,
        int lockMs,
        int maxDeliveries,
        long clockErrorMs) {
    static final String TOPIC = "jobs";
    static final String VIEW = "jobs.eu";
    static final String GROUP = "workers";
    static final String VIEW_GROUP = "regional";

    private static final int MAX_PARTITIONS = 3;
    private static final long HOUR_MS = 3_600_000;

    /// Each feature is on in two of three runs.
    static QueueSpec random(SplittableRandom random) {
        return new QueueSpec(
                isOn(random),
                isOn(random),
                isOn(random) ? 200 + random.nextInt(1_500) : 0,
                isOn(random) ? 8_000 + random.nextInt(30_000) : -1,
                isOn(random),
                isOn(random),
                isOn(random),
                1_000 + random.nextInt(2_000),
                2 + random.nextInt(4),
                (random.nextInt(3) - 1) * HOUR_MS);
    }

    private static boolean isOn(SplittableRandom random) {
        return random.nextInt(3) > 0;
    }

    TopicSpec topic(SplittableRandom random) {
        var settings = new TreeMap<String, String>();
        settings.put(TopicSettings.DELIVERY_TTL.name(), Integer.toString(ttlMs));
        if (hasDelays) settings.put(TopicSettings.DELIVERY_DELAY.name(), "on");
        if (isDeleting)
            settings.put(TopicSettings.RETENTION_CONSUMERS.name(), hasView ? GROUP + "," + VIEW_GROUP : GROUP);
        if (random.nextBoolean())
            settings.put(TopicSettings.SEGMENT_MS.name(), Integer.toString(500 + random.nextInt(5_000)));
        return new TopicSpec(TOPIC, 1 + random.nextInt(MAX_PARTITIONS), 3, settings);
    }

    static TopicSpec view() {
        return new TopicSpec(VIEW, -1, -1, new TreeMap<>(Map.of("view.source", TOPIC, "view.filter", "region = 'EU'")));
    }

    /// A group that the topic names must begin with the first record without being told.
    SortedMap<String, String> groupConfigs() {
        var configs = new TreeMap<String, String>();
        if (!isDeleting) configs.put(GroupSettings.SHARE_OFFSET_RESET.name(), "earliest");
        configs.put(GroupSettings.SHARE_ORDER.name(), byKey ? "key" : "none");
        configs.put(GroupSettings.SHARE_PRIORITY.name(), Boolean.toString(byPriority));
        configs.put(GroupSettings.SHARE_BACKOFF.name(), Integer.toString(backoffMs));
        configs.put(GroupSettings.SHARE_MAX_BACKOFF.name(), Integer.toString(2 * backoffMs));
        configs.put(GroupSettings.SHARE_LOCK_MS.name(), Integer.toString(lockMs));
        configs.put(GroupSettings.SHARE_DELIVERY_LIMIT.name(), Integer.toString(maxDeliveries));
        return configs;
    }
}
