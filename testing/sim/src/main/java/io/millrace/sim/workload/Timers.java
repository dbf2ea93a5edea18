package io.millrace.sim.workload;

import io.millrace.config.ServerSettings;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// After how long things expire in a simulated cluster. By default that takes days, so no run gets there.
///
/// @param producerIdMs      the state of a producer in a partition, after its last batch
/// @param transactionalIdMs a transactional id, after its last use
/// @param offsetsMs         the committed offsets of a group without members
/// @param settings          the server settings for the first of these, and for all other timers and limits
public record Timers(long producerIdMs, long transactionalIdMs, long offsetsMs, Map<String, String> settings) {

    /// Nothing expires in a run. Committed offsets are kept for less time than the wall clocks jump.
    public static final Timers LONG =
            new Timers(TimeUnit.DAYS.toMillis(1), TimeUnit.DAYS.toMillis(7), TimeUnit.MINUTES.toMillis(15), Map.of());

    /// The longest of the three times of [#drawShort].
    public static final int MAX_SHORT_MS = 6_000;

    private static final List<Integer> IDLE_TIMES_MS = List.of(10_000, 0, 300, 5, -1, 30);

    /// The tolerance for clocks that run slightly fast.
    private static final double CLOCK_TOLERANCE = 1.01;

    /// Everything expires within seconds.
    public static Timers drawShort(SplittableRandom random) {
        long producerIdMs = random.nextInt(500, MAX_SHORT_MS);
        var settings = new TreeMap<String, Object>();
        settings.put("producer.id.expiration.ms", producerIdMs);
        settings.put("delegation.token.expiry.check.interval.ms", random.nextInt(1_000, 3_000));
        settings.put("cluster.balance.grace.ms", random.nextInt(8_000));
        settings.put("log.roll.ms", random.nextInt(200, 2_000));
        settings.put("log.segment.delete.delay.ms", random.nextInt(2_000));
        settings.put("log.cleaner.backoff.ms", random.nextInt(200, 1_000));
        settings.put("log.cleaner.min.cleanable.ratio", "0.01");
        settings.put("log.cleaner.delete.retention.ms", random.nextInt(4) == 0 ? 0 : random.nextInt(3_000));
        if (random.nextBoolean()) settings.put("log.cleaner.max.compaction.lag.ms", random.nextInt(1_000, 5_000));
        if (random.nextInt(4) == 0) settings.put("log.cleaner.min.compaction.lag.ms", random.nextInt(1_000));
        if (random.nextInt(4) == 0) settings.put("log.scrub.interval.ms", random.nextInt(5_000, 30_000));
        if (random.nextBoolean()) settings.put("replica.lag.time.max.ms", random.nextInt(1_500, 6_000));
        if (random.nextInt(4) == 0) settings.put("replica.lag.max.bytes", random.nextInt(2_000, 20_000));
        if (random.nextBoolean()) settings.put("replica.catchup.bytes.per.second", random.nextInt(8_000, 64_000));

        var texts = new TreeMap<String, String>();
        settings.forEach((name, value) -> texts.put(name, value.toString()));
        return new Timers(producerIdMs, random.nextInt(500, MAX_SHORT_MS), random.nextInt(500, MAX_SHORT_MS), texts);
    }

    /// The setting for how soon partitions go dormant: within milliseconds in half of the runs.
    public static Map<String, String> dormancy(long seed) {
        int idleMs = IDLE_TIMES_MS.get(Math.floorMod(seed, IDLE_TIMES_MS.size()));
        return Map.of(ServerSettings.PARTITION_IDLE.name(), Integer.toString(idleMs));
    }

    /// Whether a timer of `ms` that was started at `sinceNs` or later may have expired at `nowNs`.
    public static boolean mayHavePassed(long ms, long sinceNs, long nowNs) {
        return TimeUnit.NANOSECONDS.toMillis(nowNs - sinceNs) * CLOCK_TOLERANCE + 1 >= ms;
    }
}
