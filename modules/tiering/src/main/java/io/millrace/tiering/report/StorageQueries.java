package io.millrace.tiering.report;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.storage.PartitionStorage;
import io.millrace.model.storage.PartitionStorage.Tiering;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.model.storage.UploadProgress;
import io.millrace.replica.PerShard;
import io.millrace.replica.Replica;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.Access;
import io.millrace.tiering.access.MeteredStore;
import io.millrace.tiering.backup.Backups;
import io.millrace.tiering.backup.StoredBackups;
import io.millrace.tiering.lead.ShardTiering;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Answers the questions of operators about the object store, also on a node that has none.
public final class StorageQueries {

    /// The store of a node.
    public record Store(MeteredStore requests, PerShard<ShardTiering> loops, Backups backups) {

        boolean isReadOnly() {
            return loops.all().getFirst().context().access().config().isReadOnly();
        }
    }

    private final ShardContext context;
    private final Shards shards;
    private final @Nullable Store store;
    private final @Nullable PerShard<OrphanSearch> orphanSearches;
    private final StorageJobs jobs = new StorageJobs();
    private final long startNs;

    /// @param store null if the node has none
    public StorageQueries(ShardContext context, Shards shards, @Nullable Store store) {
        this.context = context;
        this.shards = shards;
        this.store = store;
        this.orphanSearches = store == null
                ? null
                : new PerShard<>(
                        shards,
                        shard -> new OrphanSearch(store.loops().of(shard).context()));
        this.startNs = context.clock().monotonicNs();
    }

    /// Runs on the loop of `shard`, and completes there.
    public Promise<StorageAnswer> answer(Shard shard, StorageQuery query, Access rights) {
        return switch (query) {
            case StorageQuery.Status() -> status(shard);
            case StorageQuery.ListBackups() -> onFirstLoop(shard, StorageQueries::listBackups);
            case StorageQuery.Job job ->
                ifWritable(
                        shard,
                        own -> jobs.answer(job, own, (operation, topic) -> isAllowed(shard, rights, operation, topic)));
            case StorageQuery.Upload upload -> ifWritable(shard, own -> upload(upload, own));
            case StorageQuery.Verify verify ->
                store == null || orphanSearches == null
                        ? noStore()
                        : new VerificationStep(store.loops().of(shard).context(), orphanSearches.of(shard), verify)
                                .run();
            case StorageQuery.Erase erase ->
                ifWritable(shard, own -> own.backups().erase(erase));
            case StorageQuery.Discard discard -> onFirstLoop(shard, own -> new DiscardStep(shards, own, discard).run());
        };
    }

    public SafeDeletions deletions() {
        return new SafeDeletions(
                shards,
                store == null || store.isReadOnly() ? null : store.backups().saving());
    }

    /// Asks the loop of a client for its rights, from the first loop.
    private Promise<Boolean> isAllowed(Shard client, Access rights, Operation operation, String topic) {
        return shards.call(
                client,
                shards.all().getFirst(),
                _ -> Promise.completed((operation == Operation.DELETE && rights.allowsInCluster(operation))
                        || rights.allowsForTopic(operation, topic)),
                () -> false);
    }

    private static Promise<StorageAnswer> listBackups(Store own) {
        var access = own.loops().all().getFirst().context().access();
        return new StoredBackups(access.store(), access.loop(), access::onFileThread)
                .allContents()
                .<StorageAnswer>map(StoredBackups.Contents::describe)
                .orElse(failure -> new StorageAnswer.Failed(Errors.KAFKA_STORAGE_ERROR, failure.message()));
    }

    private Promise<StorageAnswer> upload(StorageQuery.Upload query, Store own) {
        var ofLoops = Promise.allOf(
                shards.all(),
                loop -> shards.call(
                        loop,
                        shards.all().getFirst(),
                        shard -> shard.whenImageAt(query.imageIndex())
                                .map(_ -> own.loops().of(shard).flush(query.targets())),
                        List::<UploadProgress>of));
        return ofLoops.map(all ->
                new StorageAnswer.Uploading(all.stream().flatMap(List::stream).toList()));
    }

    private Promise<StorageAnswer> ifWritable(Shard caller, Function<Store, Promise<StorageAnswer>> work) {
        return onFirstLoop(
                caller,
                own -> own.isReadOnly()
                        ? Promise.completed(new StorageAnswer.Failed(
                                Errors.POLICY_VIOLATION, "a read-only cluster writes nothing to its object store"))
                        : work.apply(own));
    }

    private Promise<StorageAnswer> onFirstLoop(Shard caller, Function<Store, Promise<StorageAnswer>> work) {
        var own = store;
        if (own == null) return noStore();
        return shards.call(
                shards.all().getFirst(),
                caller,
                _ -> work.apply(own),
                () -> new StorageAnswer.Failed(Errors.BROKER_NOT_AVAILABLE, "the node is stopping"));
    }

    private Promise<StorageAnswer> noStore() {
        return Promise.completed(new StorageAnswer.Failed(
                Errors.INVALID_CONFIG,
                "node %d has no object store, so nothing is backed up. For future backups, start it with --object-store"
                        .formatted(context.nodeId())));
    }

    private Promise<StorageAnswer> status(Shard caller) {
        var ofLoops = shards.all().stream()
                .map(shard -> shards.call(
                        shard, caller, _ -> Promise.completed(ledPartitions(shard)), List::<PartitionStorage>of))
                .toList();
        return Promise.allOf(ofLoops)
                .map(all -> status(caller, all.stream().flatMap(List::stream).toList()));
    }

    private StorageAnswer status(Shard shard, List<PartitionStorage> partitions) {
        long backupWallMs = shard.image().remoteLogs().clock().backupWallMs();
        if (store == null)
            return new StorageAnswer.NodeStatus(
                    context.nodeId(), "", false, "", backupWallMs, StorageAnswer.Usage.NONE, partitions);
        var access = store.loops().of(shard).context().access();
        var requests = store.requests().usage();
        var usage = new StorageAnswer.Usage(
                TimeUnit.NANOSECONDS.toMillis(access.nowNs() - startNs),
                requests.writes(),
                requests.reads(),
                requests.failures(),
                requests.uploadedBytes(),
                requests.downloadedBytes(),
                store.loops().all().stream()
                        .mapToLong(loop -> loop.reader().cacheBytes())
                        .sum());
        var problem = shard.image().level().includes(ClusterLevel.OBJECT_STORAGE)
                ? access.check().status().problem()
                : "the upgrade of the cluster is not complete; type: millrace cluster upgrade";
        var firstProblem = problem.isEmpty() ? access.holds().problem(access) : problem;
        var location = access.store().location();
        return new StorageAnswer.NodeStatus(
                context.nodeId(),
                location,
                access.config().isReadOnly(),
                firstProblem,
                backupWallMs,
                usage,
                partitions);
    }

    /// Runs on the loop of `shard`.
    private List<PartitionStorage> ledPartitions(Shard shard) {
        return shard.replicas().stream()
                .filter(partition -> partition.isLeader() && partition.tiers().mayBeTiered())
                .map(partition -> describe(
                        partition, store == null ? 0 : store.loops().of(shard).uploadLagMs(partition.id())))
                .toList();
    }

    private static PartitionStorage describe(Replica partition, long uploadLagMs) {
        var tiers = partition.tiers();
        var objects = tiers.remote().objects();
        long start = partition.logStartOffset();
        var tiering = tiers.isCopying() ? Tiering.ON : tiers.isTiered() ? Tiering.PAUSED : Tiering.OFF;
        return new PartitionStorage(
                partition.topic(),
                partition.id().index(),
                tiering,
                new OffsetRange(start, Math.max(start, partition.highWatermark())),
                tiers.localStartOffset(),
                Math.max(start, tiers.remote().endOffset()),
                partition.sizeBytes(),
                tiers.remote().bytes(),
                objects == null ? 0 : objects.objectCount(),
                uploadLagMs);
    }
}
