package io.millrace.node.partition;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.node.startup.BlockingLoopCall;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Background tasks of the partitions on every event loop: apply new cluster metadata, delete old segments, and
/// flush idle logs.
public final class PartitionTasks {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionTasks.class);

    private static final Duration CLOSE_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration RETENTION_INTERVAL_WHEN_FULL = Duration.ofSeconds(10);
    private static final Duration IDLE_FLUSH_INTERVAL = Duration.ofSeconds(1);
    private static final Duration IDLE_FLUSH_NEXT_DELAY = Duration.ofMillis(50);
    private static final Duration METADATA_TIMEOUT = Duration.ofMinutes(5);

    /// Half of the time after which Docker kills a container that it stops.
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    private PartitionTasks() {}

    /// Creates a shard for each loop, without partitions.
    static Shards createShards(List<Loop> loops, ShardContext context) {
        var all = new ArrayList<Shard>();
        for (var loop : loops) all.add(new Shard(loop, context));
        var shards = new Shards(all);
        all.forEach(shard -> shard.setShards(shards));
        context.metrics()
                .gauge(
                        "millrace_partitions_not_open",
                        "Partitions of this node that are not open yet; a request opens its partition first,"
                                + " the others are opened one after the other",
                        () -> all.stream().mapToLong(Shard::unopenedCount).sum());
        context.metrics()
                .gauge(
                        "millrace_partitions_dormant",
                        "Replicas of this node whose logs are closed because they have no traffic",
                        () -> all.stream().mapToLong(Shard::dormantCount).sum());
        return shards;
    }

    /// Applies each new metadata image on every loop.
    ///
    /// @param onUpdate called on the loop after that, with its shard and the previous image
    static void followMetadata(Shards shards, Quorum quorum, BiConsumer<Shard, ClusterImage> onUpdate) {
        for (var shard : shards.all()) shard.loop().execute(() -> followMetadata(shard, quorum, onUpdate, -1));
    }

    private static void followMetadata(
            Shard shard, Quorum quorum, BiConsumer<Shard, ClusterImage> onUpdate, long lastIndex) {
        quorum.imageAfter(lastIndex, shard.loop()).thenAccept(image -> {
            var before = shard.image();
            shard.loop().startActivity("new metadata");
            try {
                shard.applyImage(image);
                onUpdate.accept(shard, before);
            } catch (RuntimeException e) {
                LOG.error(
                        "loop {} could not apply the cluster metadata at index {}",
                        shard.loop().index(),
                        image.index(),
                        e);
            }
            followMetadata(shard, quorum, onUpdate, image.index());
        });
    }

    /// Applies retention periodically. While the disk is full it runs more often, because space is then freed one
    /// segment at a time.
    static void startRetention(Shards shards, Duration interval) {
        for (var shard : shards.all()) shard.loop().execute(() -> scheduleRetention(shard, interval));
    }

    private static void scheduleRetention(Shard shard, Duration interval) {
        var delay = shard.hasSpace() || interval.compareTo(RETENTION_INTERVAL_WHEN_FULL) < 0
                ? interval
                : RETENTION_INTERVAL_WHEN_FULL;
        shard.loop().schedule(delay.toNanos(), () -> shard.applyRetention(() -> scheduleRetention(shard, interval)));
    }

    /// Flushes logs that are not written to, a few at a time.
    static void startIdleFlush(Shards shards) {
        for (var shard : shards.all()) shard.loop().execute(() -> scheduleIdleFlush(shard, IDLE_FLUSH_INTERVAL));
    }

    private static void scheduleIdleFlush(Shard shard, Duration delay) {
        shard.loop()
                .schedule(
                        delay.toNanos(),
                        () -> scheduleIdleFlush(
                                shard, shard.flushIdleLogs() ? IDLE_FLUSH_NEXT_DELAY : IDLE_FLUSH_INTERVAL));
    }

    /// Returns when every loop has applied the newest metadata image. From then on the loops respond to requests
    /// for their partitions; a request for one that is not open yet waits.
    public static void awaitMetadata(Shards shards, Quorum quorum) throws StartupException, InterruptedException {
        long index = quorum.image().index();
        for (var shard : shards.all()) {
            BlockingLoopCall.await(
                    shard.loop(),
                    () -> shard.whenImageAt(index),
                    "the event loops to apply the cluster metadata",
                    METADATA_TIMEOUT);
        }
    }

    /// Runs `callback`, on any of the loops, when each partition that the newest metadata image assigns to this
    /// node is open or has failed to open.
    static void onPartitionsOpen(Shards shards, Quorum quorum, Runnable callback) {
        var ids = quorum.image().topics().stream().map(Topic::id).toList();
        var pendingShards = new AtomicInteger(shards.all().size());
        for (var shard : shards.all()) {
            shard.loop()
                    .execute(() -> shard.whenOpen(ids).thenAccept(_ -> {
                        if (pendingShards.decrementAndGet() == 0) callback.run();
                    }));
        }
    }

    /// Lets the workers of share groups acknowledge the records that they have from this node.
    public static void drainDeliveries(BrokerRuntime broker) {
        var first = broker.shards().all().getFirst();
        try {
            BlockingLoopCall.await(
                    first.loop(),
                    () -> broker.deliveries().drain(first),
                    "workers to acknowledge their records",
                    DRAIN_TIMEOUT);
        } catch (StartupException e) {
            LOG.info("share groups may get some records again: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Runs `task` on each loop in turn and waits for it, up to a timeout per loop.
    public static void runOnEachLoop(Shards shards, Consumer<Shard> task) {
        for (var shard : shards.all()) {
            try {
                BlockingLoopCall.await(
                        shard.loop(),
                        () -> {
                            task.accept(shard);
                            return Promise.completed(true);
                        },
                        "an event loop to close its partitions",
                        CLOSE_TIMEOUT);
            } catch (StartupException e) {
                LOG.warn("continuing the shutdown: {}", e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
