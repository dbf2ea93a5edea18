package io.millrace.sim.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.sim.cluster.Site;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.store.SimBucket;
import io.millrace.tiering.access.TieringConfig;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The loss of all disks costs at most the records of `object.store.max.loss.ms`.
@Tag("full")
class MaxLossTest {

    private static final String TOPIC = "ticks";
    private static final int MAX_LOSS_MS = 5_000;
    private static final int PAUSE_MS = 250;

    /// No segment and no object gets full, so only their age makes the node upload records.
    private static final Map<String, String> TOPIC_SETTINGS =
            Map.of("retention.ms", "-1", "segment.ms", "3600000", "segment.bytes", "1048576");

    private static final TieringConfig CONFIG = new TieringConfig(
            Duration.ofMillis(MAX_LOSS_MS),
            Duration.ofMinutes(1),
            Duration.ZERO,
            false,
            new TieringConfig.Limits(1 << 20, Long.MAX_VALUE, Long.MAX_VALUE),
            new TieringConfig.Sizes(40_000, 20_000, 3));

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimBucket bucket = new SimBucket();

    /// @param older how many records have at least the age of the bound when the node is lost
    @ParameterizedTest
    @ValueSource(ints = {1, 16, 22})
    void aRestoreHasAllRecordsThatAreOlderThanTheBound(int older) {
        var simulation = new SimulationContext(random.split(), null);
        simulation.endDiskStalls();
        var lost = lifeIn(simulation);
        lost.start();
        assertTrue(lost.timeline
                .await(lost.admin.createTopic(TOPIC, 1, 1, TOPIC_SETTINGS))
                .isOk());
        for (int offset = 0; offset < older; offset++) {
            lost.timeline.runFor(PAUSE_MS);
            var produced =
                    lost.client.produce(TOPIC, 0, lost.client.batch("older").build(), null);
            assertEquals(offset, lost.timeline.await(produced).value().baseOffset());
        }
        lost.writers.start(TOPIC); // newer records must not postpone the upload
        lost.timeline.runFor(MAX_LOSS_MS);
        lost.end();

        var restored = lifeIn(simulation.newSite(random.split()));
        new SimRestore(restored, bucket, random.split()).run(0, false);

        var records = restored.read(restored.topics().getFirst()).getFirst().records();
        assertEquals(older, records.values().stream().filter("older"::equals).count());
    }

    private Life lifeIn(SimulationContext simulation) {
        var site = Site.on(bucket, CONFIG, 0, simulation, 1, random.split());
        return new Life(site, 0, new LastCopyChecker(bucket), random.split());
    }
}
