package io.millrace.sim.workload;

import io.millrace.config.TopicSettings;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// The name, size and configs of a topic to create.
///
/// @param replicas -1 for the cluster's default
/// @param settings values by config name
public record TopicSpec(String name, int partitions, int replicas, SortedMap<String, String> settings) {

    private static final int MAX_PARTITIONS = 4;
    static final int DEFAULT_REPLICAS = -1;
    private static final int MAX_SEGMENT_MS = 10_000;
    private static final int MAX_SEGMENT_INDEX_BYTES = 300;

    private static final int MAX_CLEANED_SEGMENT_MS = 3_000;
    private static final int MAX_RETENTION_MS = 20_000;
    private static final String COMPACT = "compact";

    public TopicSpec {
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
    }

    /// A random topic that loses no acknowledged records under the faults of this run. One replica is enough if
    /// no disk is lost. Records must be synced if machines may lose power.
    public static TopicSpec random(WorkloadContext context, String name) {
        var random = context.random();
        boolean hasReliableDisks = context.simulation().hasReliableDisks();
        int replicas = hasReliableDisks && random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 3;
        var settings = new TreeMap<String, String>();
        if (random.nextBoolean())
            settings.put(
                    TopicSettings.MIN_INSYNC_REPLICAS.name(),
                    text(randomMinInSync(random, hasReliableDisks, replicas)));
        if (context.simulation().hasReliablePower() && random.nextBoolean())
            settings.put(TopicSettings.DURABILITY.name(), "page-cache");
        putSizes(random, settings);
        if (random.nextInt(3) == 0) putCleanup(random, settings);
        int partitions = 1 + random.nextInt(MAX_PARTITIONS);
        return new TopicSpec(name, partitions, context.isGrowing() ? DEFAULT_REPLICAS : replicas, settings);
    }

    /// A `min.insync.replicas` with which no acknowledged record is lost.
    static int randomMinInSync(SplittableRandom random, boolean hasReliableDisks, int replicas) {
        return hasReliableDisks ? 1 + random.nextInt(replicas == 1 ? 1 : 2) : 2;
    }

    /// Sets segments and indexes so small that there are many of them in a run.
    private static void putSizes(SplittableRandom random, SortedMap<String, String> settings) {
        if (random.nextInt(3) == 0)
            settings.put(TopicSettings.SEGMENT_MS.name(), text(100 + random.nextInt(MAX_SEGMENT_MS)));
        if (random.nextInt(3) == 0)
            settings.put(TopicSettings.SEGMENT_INDEX_BYTES.name(), text(30 + random.nextInt(MAX_SEGMENT_INDEX_BYTES)));
        if (random.nextBoolean()) settings.put(TopicSettings.INDEX_INTERVAL_BYTES.name(), text(random.nextInt(2_000)));
    }

    /// Sets retention or compaction, with short segments, because only closed ones are deleted or compacted.
    private static void putCleanup(SplittableRandom random, SortedMap<String, String> settings) {
        settings.put(TopicSettings.SEGMENT_MS.name(), text(100 + random.nextInt(MAX_CLEANED_SEGMENT_MS)));
        settings.put(TopicSettings.FILE_DELETE_DELAY.name(), text(random.nextInt(MAX_CLEANED_SEGMENT_MS)));
        if (random.nextBoolean()) {
            settings.put(TopicSettings.CLEANUP_POLICY.name(), COMPACT);
            settings.put(TopicSettings.MIN_CLEANABLE_RATIO.name(), "0.01");
        } else {
            settings.put(TopicSettings.RETENTION.name(), text(100 + random.nextInt(MAX_RETENTION_MS)));
        }
    }

    boolean isCompacted() {
        return COMPACT.equals(settings.get(TopicSettings.CLEANUP_POLICY.name()));
    }

    private static String text(int value) {
        return Integer.toString(value);
    }

    @Override
    public String toString() {
        return "%s with %d partitions of %d replicas and %s".formatted(name, partitions, replicas, settings);
    }
}
