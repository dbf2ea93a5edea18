package io.millrace.sim.restore;

import io.millrace.metadata.controller.RecoveredMetadata;
import io.millrace.sim.cluster.Simulation;
import io.millrace.sim.cluster.Site;
import io.millrace.sim.cluster.SiteSnapshot;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.host.Timeline;
import io.millrace.sim.store.SimBucket;
import io.millrace.sim.store.StoreFault;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.TieringConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Simulates one bucket and the clusters that use it one after the other. Each works for a few seconds, while nodes
/// are killed and requests to the store fail, and ends in a [Disaster].
public final class RestoreSimulation implements Simulation {

    private enum Disaster {
        /// All nodes are lost, and the newest backup is restored.
        LOSS,

        /// An earlier backup is restored.
        MISTAKE,

        /// The cluster is restored from a copy of the bucket in which some objects arrive late or never.
        LOSS_OF_REGION,

        /// The cluster goes on with such a copy.
        LOSS_OF_BUCKET,

        /// All nodes start from snapshots of their disks.
        STALE_DISKS,

        /// The quorum is recovered from such snapshots.
        RECOVERY
    }

    /// The scenario `tiering` has a store that also lies.
    private static final List<StoreFault> FAULTS =
            List.of(StoreFault.THROTTLED, StoreFault.DENIED, StoreFault.CUT, StoreFault.SLOW, StoreFault.LATE);

    private static final int MAX_REQUEST_MS = 1_500;

    private final SplittableRandom random;
    private final SimulationContext first;
    private final Timeline timeline;
    private final SimBucket bucket = new SimBucket();
    private final LastCopyChecker checker = new LastCopyChecker(bucket);
    private final TieringConfig config;
    private final int size;
    private final List<String> topics = new ArrayList<>(List.of(Writers.EVENTS));
    private Life life;

    /// Whether the cluster has no reason for a hold.
    private boolean matchesStore = true;

    /// @param trace receives a line for each event of interest; null for none
    public RestoreSimulation(long seed, @Nullable Consumer<String> trace) {
        random = new SplittableRandom(seed);
        first = new SimulationContext(random.split(), trace);
        timeline = new Timeline(first.eventQueue());
        size = random.nextInt(6) == 0 ? 3 : 1;
        // with large chunks, uploads write small objects again
        int chunkBytes = random.nextBoolean() ? random.nextInt(100, 1_000) : 20_000;
        config = new TieringConfig(
                Duration.ofMillis(random.nextInt(1_000, 2_000)),
                Duration.ofMillis(random.nextInt(50, 600)),
                Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(1_000, 4_000) : 0),
                false,
                new TieringConfig.Limits(1 << 20, Long.MAX_VALUE, Long.MAX_VALUE),
                new TieringConfig.Sizes(2 * chunkBytes, chunkBytes, random.nextInt(2, 6)));
        for (var topic : List.of(Writers.TABLE, Writers.PAYMENTS)) if (random.nextBoolean()) topics.add(topic);
        bucket.addObserver(checker);
        life = newLife(first, config, 0);
    }

    private Life newLife(SimulationContext simulation, TieringConfig tiering, int generation) {
        return new Life(
                Site.on(bucket, tiering, generation, simulation, tiering.isReadOnly() ? 1 : size, random.split()),
                generation,
                checker,
                random.split());
    }

    @Override
    public void run() {
        life.site.watchLogs(() -> {
            first.trace(config::toString);
            life.start();
            awaitBackup();
            for (int disasters = 1 + random.nextInt(2); disasters > 0; disasters--) liveUntilDisaster();
            topics.forEach(life::use);
            work();
            life.writers.stop();
            timeline.runFor(config.history()
                    .plus(config.deleteDelay().multipliedBy(2))
                    .plus(config.maxLoss())
                    .toMillis());
            if (matchesStore) life.await("nothing is held", () -> life.problem().isEmpty());
        });
    }

    private void liveUntilDisaster() {
        topics.forEach(life::use);
        work();
        var snapshot = SiteSnapshot.of(life.site);
        var copy = bucket.contents();
        life.use("late-" + life.site);
        work();
        if (matchesStore && random.nextInt(6) == 0) readBeside();
        var disaster = Disaster.values()[random.nextInt(Disaster.values().length)];
        first.trace(disaster::toString);
        var last = SiteSnapshot.of(life.site);
        life.end();
        // a deletion that is on its way belongs to this cluster, and to the bucket before it is copied
        if (disaster != Disaster.STALE_DISKS && disaster != Disaster.RECOVERY) {
            timeline.runFor(MAX_REQUEST_MS);
            life.await("its last requests have arrived", () -> !bucket.hasLateRequests());
        }
        switch (disaster) {
            case LOSS -> restore(0);
            case MISTAKE -> restore(random.nextInt(30));
            case LOSS_OF_REGION -> {
                switchTo(copy);
                restore(0);
            }
            case LOSS_OF_BUCKET -> {
                switchTo(copy);
                continueFrom(last, life.generation);
            }
            case STALE_DISKS -> continueFrom(snapshot, life.generation);
            case RECOVERY ->
                continueFrom(
                        SiteSnapshot.withNewLog(
                                RecoveredMetadata.of(
                                        snapshot.image(),
                                        1,
                                        IntStream.rangeClosed(1, size).boxed().toList(),
                                        1),
                                snapshot.disks()),
                        life.generation + 1);
        }
    }

    /// Lets clients write, with one fault of the store and one action of the operator.
    private void work() {
        var fault = FAULTS.get(random.nextInt(FAULTS.size()));
        switch (random.nextInt(5)) {
            case 0 -> bucket.setFaults(_ -> random.nextInt(20) == 0 ? fault : StoreFault.NONE);
            case 1 ->
                bucket.setFaults(request -> request.key().endsWith(".backup") ? StoreFault.THROTTLED : StoreFault.NONE);
            default -> {}
        }
        timeline.runFor(random.nextInt(3_000));
        bucket.setFaults(_ -> StoreFault.NONE);
        switch (random.nextInt(8)) {
            case 0, 1 -> {
                life.site.host(1 + random.nextInt(size)).kill();
                life.start();
            }
            case 2 -> life.deleteOldEvents();
            case 3 -> life.deleteTopic("late-A");
            case 4 -> {
                if (life.discard()) awaitBackup();
            }
            default -> {}
        }
    }

    private void awaitBackup() {
        long afterMs = life.site.image().remoteLogs().clock().nowMs();
        life.await(
                "a backup is taken",
                () -> life.site.image().remoteLogs().clock().backupMs() > afterMs
                        || life.problem().contains("is newer"));
    }

    /// Makes the bucket a copy that has `older`, and a part of all changes since.
    private void switchTo(Map<String, byte[]> older) {
        int lagging = 2 + random.nextInt(8);
        var current = bucket.contents();
        boolean followsDeletions = random.nextBoolean();
        older.forEach((key, bytes) -> {
            if (!current.containsKey(key)
                    && (!followsDeletions || key.startsWith(ObjectKeys.BACKUPS) || random.nextInt(lagging) == 0))
                bucket.receive(key, bytes);
        });
        current.forEach((key, bytes) -> {
            if (older.containsKey(key) || random.nextInt(lagging) > 0) return;
            first.trace(() -> "the copy lacks " + key);
            bucket.lose(key);
            if (random.nextBoolean()) timeline.schedule(random.nextInt(3_000), () -> bucket.receive(key, bytes));
        });
    }

    private void continueFrom(SiteSnapshot snapshot, int generation) {
        life = newLife(first.newSite(random.split()), config, generation);
        snapshot.copyTo(life.site);
        life.start();
        matchesStore = false;
    }

    private void restore(int skipped) {
        var lost = life;
        life = newLife(first.newSite(random.split()), config, 0);
        var restore = new SimRestore(life, bucket, random.split());

        checker.onRestore();
        var plan = restore.run(skipped, false);
        if (matchesStore) restore.check(plan, lost.writers, false);
        matchesStore &=
                plan.logs().values().stream().allMatch(log -> log.warnings().isEmpty());
        awaitBackup();
    }

    /// A read-only cluster reads while the owner of the store goes on deleting.
    private void readBeside() {
        var readOnly = new TieringConfig(
                config.maxLoss(), config.deleteDelay(), config.history(), true, config.limits(), config.sizes());
        var reader = newLife(first.newSite(random.split()), readOnly, 0);
        awaitBackup();
        var restore = new SimRestore(reader, bucket, random.split());
        restore.check(restore.run(0, true), life.writers, true);
        reader.end();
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
