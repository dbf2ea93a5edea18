package io.millrace.sim.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.PartitionId;
import io.millrace.model.storage.StorageAnswer.Discarded;
import io.millrace.model.storage.StorageQuery;
import io.millrace.sim.cluster.Site;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.store.SimBucket;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.TieringConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What becomes of the objects that a cluster has written after the backup that is restored.
@Tag("full")
class LeftoversTest {

    private static final String TOPIC = "orders";
    private static final int SWEEP_MS = 5_000;
    private static final TieringConfig CONFIG = new TieringConfig(
            Duration.ofSeconds(1),
            Duration.ofMillis(100),
            Duration.ZERO,
            false,
            new TieringConfig.Limits(1 << 20, Long.MAX_VALUE, Long.MAX_VALUE),
            new TieringConfig.Sizes(1_000, 500, 3));

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulationContext first = new SimulationContext(random.split(), null);
    private final SimBucket bucket = new SimBucket();
    private Life life = newLife(first);
    private Set<String> leftovers = Set.of();

    /// The backup has one partition with one record. Later the topic got a second partition, with two records.
    @BeforeEach
    void restoreAnEarlierBackup() {
        life.start();
        assertTrue(life.timeline
                .await(life.admin.createTopic(TOPIC, 1, 1, Map.of("retention.ms", "-1")))
                .isOk());
        upload(0, "restored");
        life.timeline.runFor(2_000);
        var earlier = bucket.contents();
        addPartition();
        upload(1, "left", "over");
        leftovers = objectsOf(1);
        life.end();
        life.timeline.runFor(1_500);
        lose("backups/.*");
        earlier.forEach(bucket::receive);

        life = newLife(first.newSite(random.split()));
        new SimRestore(life, bucket, random.split()).run(0, false);
    }

    @Test
    void aPartitionThatIsAddedAgainDeletesOnlyItsOwnObjects() {
        var prefix = ObjectKeys.prefix(partition(1));
        addPartition();
        upload(1, "more", "than", "before");
        life.timeline.runFor(SWEEP_MS);
        assertEquals("", life.problem());

        life.deleteTopic(TOPIC);
        life.timeline.runFor(SWEEP_MS);
        assertEquals(leftovers, bucket.keys(prefix));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "notes/.*", "notes/.*/kept", "notes/.*/adopted"})
    void theyOutliveTheirTopicAlthoughTheStoreHasLost(String keys) {
        var prefix = ObjectKeys.prefix(partition(1));
        lose(keys);
        life.deleteTopic(TOPIC);
        life.timeline.runFor(SWEEP_MS);
        assertEquals(leftovers, bucket.keys(prefix));
    }

    @Test
    void aDryRunCountsThemAlthoughTheManifestIsMissing() {
        addPartition();
        upload(1, "new");
        objectsOf(1).stream().filter(key -> !leftovers.contains(key)).forEach(bucket::lose);
        life.timeline.runFor(SWEEP_MS);
        var announced = discard(true);
        assertEquals(discard(false), announced);
        assertNotEquals(0, announced.objects());
    }

    @Test
    void aDiscardLeavesTheRestoredManifestToTheSweep() {
        var restored = objectsOf(0);
        upload(0, "new");
        life.timeline.runFor(SWEEP_MS);
        assertEquals(new Discarded(1, 0, 0, 0), discard(true));
        assertEquals(new Discarded(1, 0, 0, 0), discard(false));
        life.await("the sweep", () -> !objectsOf(0).containsAll(restored));
    }

    /// A node refuses while its check of the store is late.
    private Discarded discard(boolean isDryRun) {
        var query = new StorageQuery.Discard(TOPIC, isDryRun, true);
        var answers = new ArrayList<Discarded>();
        life.await(
                "the discard",
                () -> life.timeline.await(life.admin.storage(1, query)).found() instanceof Discarded answer
                        && answers.add(answer));
        return answers.getFirst();
    }

    private Life newLife(SimulationContext simulation) {
        return new Life(
                Site.on(bucket, CONFIG, 0, simulation, 1, random.split()),
                0,
                new LastCopyChecker(bucket),
                random.split());
    }

    private void addPartition() {
        assertTrue(life.timeline.await(life.admin.setPartitionCount(TOPIC, 2)).isOk());
    }

    private void upload(int index, String... records) {
        long end = records.length
                + life.timeline
                        .await(life.client.produce(
                                TOPIC, index, life.client.batch(records).build(), null))
                        .value()
                        .baseOffset();
        life.await(
                "the upload",
                () -> life.site.image().remoteLogs().of(partition(index)).endOffset() == end);
    }

    private PartitionId partition(int index) {
        return new PartitionId(life.site.image().topic(TOPIC).orElseThrow().id(), index);
    }

    private Set<String> objectsOf(int index) {
        return Set.copyOf(bucket.keys(ObjectKeys.prefix(partition(index))));
    }

    private void lose(String pattern) {
        bucket.contents().keySet().stream().filter(key -> key.matches(pattern)).forEach(bucket::lose);
    }
}
