package io.millrace.tiering.report;

import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.model.Failure;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageAnswer.Discarded;
import io.millrace.model.storage.StorageQuery;
import io.millrace.replica.Shards;
import io.millrace.store.Listing;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.backup.BackupKey;
import io.millrace.tiering.delay.DelayLogStore;
import io.millrace.tiering.read.Leftovers;
import io.millrace.tiering.write.Deletions;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// One step of `millrace storage discard`; see [StorageQuery.Discard]. Runs on the first event loop.
final class DiscardStep {

    private final Shards shards;
    private final StorageQueries.Store store;
    private final StoreAccess access;
    private final StorageQuery.Discard query;
    private final Leftovers leftovers;
    private Discarded total = Discarded.NONE;

    DiscardStep(Shards shards, StorageQueries.Store store, StorageQuery.Discard query) {
        this.shards = shards;
        this.store = store;
        this.access = store.loops().all().getFirst().context().access();
        this.query = query;
        this.leftovers = new Leftovers(access);
    }

    Promise<StorageAnswer> run() {
        var reserved = ReservedTopics.findAny(access.image());
        if (reserved.isPresent())
            return Promise.completed(new StorageAnswer.Failed(
                    Errors.POLICY_VIOLATION,
                    "the topic %s is being restored. Complete that, or delete the topic"
                            .formatted(reserved.get().name())));
        var checked = access.check().mayDelete()
                ? Task.done()
                : refuse("this node cannot delete objects; see `millrace storage status`");
        return checked.then(_ -> query.topic().isEmpty() ? discardOutsidePartitions() : discardInTopic())
                .result()
                .map(result -> result instanceof Result.Failed<?>(var failure)
                        ? new StorageAnswer.Failed(
                                failure.kind() == Failure.Kind.REFUSED
                                        ? Errors.POLICY_VIOLATION
                                        : Errors.KAFKA_STORAGE_ERROR,
                                failure.message())
                        : total);
    }

    private Task<?> discardInTopic() {
        var compared = query.isDryRun() || access.holds().isCurrent()
                ? Task.done()
                : store.backups()
                        .newer()
                        .find()
                        .then(newer ->
                                newer.isEmpty() ? Task.done() : refuse("the newer backups must be discarded first"));
        return compared.then(_ -> Task.forEach(
                shards.all(),
                shard -> shards.call(
                                shard,
                                access.shard(),
                                _ -> store.loops().of(shard).discard(query),
                                List::<Result<Discarded>>of)
                        .then(results -> Task.forEach(results, result -> Task.completed(count(result))))));
    }

    /// Backups go first, so that none names a deleted object.
    private Task<?> discardOutsidePartitions() {
        if (access.image().topics().stream()
                .anyMatch(topic -> !topic.partitions().stream().allMatch(PartitionState::hasLeader)))
            return refuse("a partition has no leader, so its objects cannot be checked");
        var newer = store.backups().newer();
        var backups = (query.isDryRun() ? newer.find() : newer.findAbandoned()).then(this::discardBackups);
        var notes = backups.then(_ -> Task.forEach(
                List.of(ObjectKeys.NOTES, ObjectKeys.HOLDS, ObjectKeys.DELAYED), this::discardOfOtherClusters));
        var objects = notes.then(
                _ -> access.store().forEachPage(ObjectKeys.TOPICS, access.loop(), this::discardOfOtherPartitions));
        var obsolete = access.holds().all().stream()
                .filter(hold -> !query.isDryRun()
                        && access.image().partition(hold.partition()).isEmpty())
                .toList();
        return objects.then(_ -> Task.forEach(obsolete, hold -> access.holds().release(hold, access)));
    }

    private Task<?> discardBackups(List<BackupKey> newer) {
        var clusterId = access.image().clusterId();
        return access.store().listAll(ObjectKeys.BACKUPS, access.loop()).then(entries -> {
            var unwanted = entries.stream()
                    .filter(entry -> BackupKey.parse(entry.key())
                            .filter(key -> !key.clusterId().equals(clusterId) || newer.contains(key))
                            .isPresent())
                    .toList();
            boolean hasOwn =
                    entries.stream().anyMatch(entry -> entry.key().startsWith(ObjectKeys.BACKUPS + clusterId + "/"));
            return hasOwn || unwanted.isEmpty()
                    ? discard(unwanted)
                    : refuse("this cluster has no backup of its own yet; type `millrace storage flush` first");
        });
    }

    private Task<?> discardOfOtherClusters(String prefix) {
        var own = prefix + access.image().clusterId() + "/";
        return access.store()
                .forEachPage(
                        prefix,
                        access.loop(),
                        page -> discard(page.entries().stream()
                                .filter(entry -> !entry.key().startsWith(own)
                                        && (ObjectKeys.isNoteOrHold(entry.key()) || DelayLogStore.isPart(entry.key())))
                                .toList()));
    }

    /// The image must be newer than the listing: a topic may just have been created. What this cluster has written
    /// to a deleted topic stays for as long as its backups name it.
    private Task<?> discardOfOtherPartitions(Listing page) {
        return access.latestImage().then(image -> {
            var unknown = new ArrayList<Listing.Entry>();
            var deleted = new ArrayList<Listing.Entry>();
            for (var entry : page.entries())
                ObjectKeys.idOf(entry.key())
                        .flatMap(_ -> ObjectKeys.partitionOf(entry.key()))
                        .filter(partition -> image.partition(partition).isEmpty())
                        .ifPresent(partition -> (image.wasDeleted(partition.topicId()) ? deleted : unknown).add(entry));
            return discard(unknown)
                    .then(_ -> leftovers
                            .select(deleted, true)
                            .then(found -> Deletions.discardLeftovers(access, found, query.isDryRun())
                                    .mapResult(this::count)));
        });
    }

    private Task<?> discard(List<Listing.Entry> objects) {
        return Deletions.discard(access, objects, query.isDryRun()).mapResult(this::count);
    }

    private Result<Boolean> count(Result<Discarded> result) {
        return result.map(discarded -> {
            total = total.plus(discarded);
            return true;
        });
    }

    private static Task<?> refuse(String reason) {
        return Task.failed(Failure.Kind.REFUSED, reason);
    }
}
