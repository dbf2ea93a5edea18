package io.millrace.tiering;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.model.metrics.Metrics;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.AutoTopicCreator;
import io.millrace.store.RetryingStore;
import io.millrace.tiering.access.Holds;
import io.millrace.tiering.access.MeteredStore;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.access.StoreCheck;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.tiering.access.TransferPace;
import io.millrace.tiering.backup.Backups;
import io.millrace.tiering.lead.DeletedTopics;
import io.millrace.tiering.lead.ShardTiering;
import io.millrace.tiering.report.StorageQueries;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;

/// The tiering of one node: connects the object store with the partitions of each event loop.
public final class TieringRuntime {

    /// The object store of a node, and how to use it.
    ///
    /// @param generation the number of the recovery that has made the quorum; 0 for the original quorum
    /// @param sealSecrets encrypts the secrets in the metadata, for a backup
    public record Setup(
            RetryingStore store, TieringConfig config, int generation, UnaryOperator<ClusterImage> sealSecrets) {}

    /// An unfinished restore of a topic stops deletions too. After this time it counts as a hold.
    private static final long MAX_RESTORE_MS = Duration.ofHours(6).toMillis();

    private final MeteredStore store;
    private final StoreCheck check;
    private final Holds holds = new Holds();
    private final PerShard<StoreAccess> access;
    private final StoreAccess first;
    private final Backups backups;
    private final PerShard<ShardTiering> partitions;
    private final DeletedTopics deletedTopics;

    /// For how long a topic has been reserved. Written by the first loop, read by the thread that collects
    /// metrics.
    private volatile long restoreTicks;

    /// Nothing is sent to the store before the first metadata arrives.
    ///
    /// @param idGenerator generates a new unique id on each call
    public TieringRuntime(
            Setup setup, ShardContext context, Shards shards, AutoTopicCreator topics, Supplier<Uuid> idGenerator) {
        this.store = new MeteredStore(setup.store(), context.metrics(), (key, result) -> check().onPut(key, result));
        var firstShard = shards.all().getFirst();
        this.check = new StoreCheck(store, setup.config(), setup.generation(), firstShard, context);
        this.access = new PerShard<>(
                shards,
                shard -> new StoreAccess(shard, context, store, check, holds, setup.config(), seed(idGenerator.get())));
        this.first = access.all().getFirst();
        this.backups = new Backups(first, shards, topics, setup.sealSecrets());
        Supplier<TransferPace.Writes> writes = () -> TransferPace.Writes.of(context.logDirectories());
        var limits = setup.config().limits();
        var shared = new ShardTiering.Shared(
                shards.all().size(),
                new TransferPace(context.clock(), writes, limits.uploadBytesPerSecond()),
                new TransferPace(context.clock(), writes, limits.downloadBytesPerSecond()));
        this.partitions = new PerShard<>(shards, shard -> new ShardTiering(access.of(shard), shared));
        shards.all().forEach(shard -> shard.setDuty(partitions.of(shard)));
        this.deletedTopics = new DeletedTopics(first);
        shards.setRemoteReaders(
                new PerShard<>(shards, shard -> partitions.of(shard).reader()));
        registerMetrics(context.metrics());
    }

    private void registerMetrics(Metrics metrics) {
        metrics.gauge(
                "millrace_object_store_bytes",
                "Size of the records that the partitions led by this node have in the object store",
                () -> partitions.all().stream()
                        .mapToLong(ShardTiering::remoteBytes)
                        .sum());
        metrics.gauge(
                "millrace_object_store_cache_bytes",
                "Disk space taken by records downloaded from the object store",
                this::cacheBytes);
        metrics.gauge(
                "millrace_object_store_upload_lag_seconds",
                "For how long the oldest record has waited for its upload to the object store",
                () -> partitions.all().stream()
                                .mapToLong(ShardTiering::uploadLagMs)
                                .max()
                                .orElse(0)
                        / 1_000);
        metrics.gauge(
                "millrace_object_store_holds",
                "Differences between the metadata and the object store that stop all deletion there",
                () -> holds.count() + (restoreTicks * first.config().tick().toMillis() > MAX_RESTORE_MS ? 1 : 0));
        metrics.gauge(
                "millrace_object_store_usable",
                "Whether the object store passes its checks and accepts writes: 0 or 1",
                () -> check.status().isUsable() ? 1 : 0);
    }

    private static long seed(Uuid id) {
        return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
    }

    /// Runs on the loop of `shard`, after it has applied a new image.
    public void onMetadataUpdate(Shard shard, ClusterImage before) {
        boolean isFirstImage =
                before.clusterId().isEmpty() && !shard.image().clusterId().isEmpty();
        access.of(shard).time().onCommitted(shard.image().remoteLogs().clock());
        if (isFirstImage) partitions.of(shard).start();
        partitions.of(shard).onMetadataUpdate(before);
        if (shard != first.shard()) return;
        // a restore takes the store over at its end
        if ((isFirstImage || before.remoteLogs().isRestoring())
                && !shard.image().remoteLogs().isRestoring()) {
            check.start(shard.image().clusterId());
            scheduleTick();
        }
        backups.onMetadataUpdate(before);
        deletedTopics.onMetadataUpdate(before);
    }

    private void scheduleTick() {
        first.loop().schedule(first.config().tick().toNanos(), () -> {
            scheduleTick();
            backups.tick();
            long ticks = restoreTicks;
            restoreTicks = ReservedTopics.findAny(first.image()).isEmpty() ? 0 : ticks + 1;
            if (backups.isResponsible() && !first.config().isReadOnly()) deletedTopics.tick();
        });
    }

    /// Runs on the loop of `shard`, when the node stops.
    public void close(Shard shard) {
        partitions.of(shard).close();
        if (shard == first.shard()) check.close();
    }

    /// The disk space that downloaded records take. Any thread.
    public long cacheBytes() {
        return partitions.all().stream()
                .mapToLong(tiering -> tiering.reader().cacheBytes())
                .sum();
    }

    /// What operators may ask about.
    public StorageQueries.Store forQueries() {
        return new StorageQueries.Store(store, partitions, backups);
    }

    public ShardTiering of(Shard shard) {
        return partitions.of(shard);
    }

    public Backups backups() {
        return backups;
    }

    public StoreCheck check() {
        return check;
    }
}
