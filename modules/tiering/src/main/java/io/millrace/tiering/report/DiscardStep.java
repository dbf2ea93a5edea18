package io.millrace.tiering.report;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.model.Failure;
import io.millrace.model.PartitionId;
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
import io.millrace.tiering.garbage.Discard;
import io.millrace.tiering.garbage.Evidence;
import io.millrace.tiering.garbage.Reading;
import io.millrace.tiering.garbage.RestoreNotes;
import io.millrace.tiering.garbage.Verdict;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/// One step of `millrace storage discard`; see [StorageQuery.Discard]. Runs on the first event loop.
final class DiscardStep {

    private final Shards shards;
    private final StorageQueries.Store store;
    private final StoreAccess access;
    private final StorageQuery.Discard query;
    private final RestoreNotes.Reader restoreNotes;
    private Discarded total = Discarded.NONE;

    DiscardStep(Shards shards, StorageQueries.Store store, StorageQuery.Discard query) {
        this.shards = shards;
        this.store = store;
        this.access = store.loops().all().getFirst().context().access();
        this.query = query;
        this.restoreNotes = new RestoreNotes.Reader(access);
    }

    Promise<StorageAnswer> run() {
        return access.awaitStart().result().flatMap(_ -> discard());
    }

    private Promise<StorageAnswer> discard() {
        var reserved = ReservedTopics.findAny(access.image());
        if (reserved.isPresent())
            return Promise.completed(new StorageAnswer.Failed(
                    Errors.POLICY_VIOLATION,
                    "the topic %s is being restored. Complete that, or delete the topic"
                            .formatted(reserved.get().name())));
        if (ReservedTopics.isCopying(access.image()))
            return Promise.completed(
                    new StorageAnswer.Failed(Errors.POLICY_VIOLATION, "a topic is being restored; wait for that"));
        var checked = access.check().mayDelete()
                ? Task.done()
                : refuse("this node cannot delete objects; see `millrace storage status`");
        return checked.then(_ -> query.topic().isEmpty() ? discardOutsidePartitions() : discardInTopic())
                .<StorageAnswer>map(_ -> total)
                .orElse(failure -> new StorageAnswer.Failed(
                        failure.kind() == Failure.Kind.REFUSED ? Errors.POLICY_VIOLATION : Errors.KAFKA_STORAGE_ERROR,
                        failure.message()));
    }

    private Task<?> discardInTopic() {
        var newer = store.backups().newer();
        var compared = query.isDryRun() || access.holds().isCurrent()
                ? Task.done()
                : newer.find()
                        .require(List::isEmpty, Failure.Kind.REFUSED, "the newer backups must be discarded first");
        return compared.then(_ -> Task.forEach(
                shards.all(),
                shard -> shards.call(
                                shard,
                                access.shard(),
                                _ -> store.loops().of(shard).discard(query),
                                List::<Result<Discarded>>of)
                        .then(results -> Task.forEach(
                                results, result -> Task.completed(result).onSuccess(this::count)))));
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
        var byPartition = new LinkedHashMap<PartitionId, Map<Listing.Entry, Verdict.Writer>>();
        for (var entry : page.entries())
            ObjectKeys.partitionOf(entry.key())
                    .map(partition -> byPartition.computeIfAbsent(partition, _ -> new LinkedHashMap<>()))
                    .ifPresent(objects -> objects.put(entry, Verdict.Writer.EARLIER_LEADER));
        var partitions = List.copyOf(byPartition.entrySet());
        return access.latestImage()
                .then(image -> Task.forEach(partitions, each -> discard(each.getKey(), each.getValue(), image)));
    }

    private Task<?> discard(PartitionId partition, Map<Listing.Entry, Verdict.Writer> objects, ClusterImage image) {
        var owner = Evidence.Owner.of(partition, image);
        if (owner == Evidence.Owner.EXISTS) return Task.done();
        var read = owner == Evidence.Owner.DELETED ? restoreNotes.read(partition) : Task.of(RestoreNotes.NONE);
        return read.then(RestoreNotes::requireReadable)
                .map(notes -> new Evidence(owner, new Reading.Absent<>(), notes, false))
                .then(evidence -> new Discard(access, query.isDryRun()).run(partition, objects, evidence))
                .onSuccess(this::count);
    }

    private Task<?> discard(List<Listing.Entry> objects) {
        return new Discard(access, query.isDryRun()).run(objects).onSuccess(this::count);
    }

    private void count(Discarded discarded) {
        total = total.plus(discarded);
    }

    private static Task<?> refuse(String reason) {
        return Task.failed(Failure.Kind.REFUSED, reason);
    }
}
