package io.millrace.tiering.garbage;

import io.millrace.metadata.image.ObjectId;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.store.ObjectStore;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// The notes that one cluster keeps in the store. Belongs to the thread of `loop`.
public record Notes(ObjectStore store, Executor loop, String clusterId) {

    public Notes(StoreAccess access) {
        this(access.store(), access.loop(), access.image().clusterId());
    }

    /// The topics whose objects stay unless an [Adoption] says otherwise: the restored topics, whose adoptions a
    /// copy of the bucket may lack, and the topics that were deleted before, which an earlier backup may have. The
    /// note also has a zero, so every restore leaves it.
    public Note<IdSet> keptTopics() {
        return ids(ObjectKeys.TOPICS, "kept");
    }

    public Note<Adoption> adopted(PartitionId partition) {
        return note(ObjectKeys.prefix(partition), "adopted", Adoption::decode);
    }

    /// The objects of earlier clusters with which a restored partition has begun. Not all of them are adopted, but
    /// the backups of the restored cluster name them. So a discard adopts them instead of deleting them.
    public Note<IdSet> inherited(PartitionId partition) {
        return ids(ObjectKeys.prefix(partition), "inherited");
    }

    /// The wall-clock times of the backups that are not thinned out.
    public Note<IdSet> pinnedBackups() {
        return ids(ObjectKeys.BACKUPS, "pinned");
    }

    Note<Retirements> retired(String prefix, long historyMs) {
        return note(prefix, "retired", numbers -> Retirements.decode(numbers, historyMs));
    }

    /// Reads [#adopted]. Nothing is adopted in a partition that the restored topic did not have yet.
    public Task<Reading<Adoption>> adoptionOf(PartitionId partition) {
        return adopted(partition).read().then(own -> {
            if (!(own instanceof Reading.Absent) || partition.index() == 0) return Task.of(own);
            return adoptionOf(new PartitionId(partition.topicId(), 0))
                    .map(first -> first instanceof Reading.Present<Adoption>(var other)
                            ? new Reading.Present<>(new Adoption(other.firstEpoch(), IdSet.EMPTY))
                            : first);
        });
    }

    /// Like [#adoptionOf], but fails if the note is unreadable.
    public Task<Adoption> requireAdoption(PartitionId partition) {
        return adoptionOf(partition).then(read -> read.orElse(Adoption.NONE));
    }

    /// Adopts further objects, so that they are deleted when they are retired.
    public Task<?> adopt(PartitionId partition, Stream<ObjectId> ids) {
        return requireAdoption(partition).then(before -> {
            var added = ids.filter(before::excludes).mapToLong(ObjectId::nonce).toArray();
            var all = new IdSet(LongStream.concat(before.adopted().numbers(), LongStream.of(added)));
            return added.length == 0 ? Task.done() : adopted(partition).write(new Adoption(before.firstEpoch(), all));
        });
    }

    /// Whether the store has backups of another cluster.
    public Task<Boolean> hasOtherCluster() {
        var own = ObjectKeys.BACKUPS + clusterId + "/";
        return store.listAllFolders(ObjectKeys.BACKUPS, loop)
                .then(folders -> store.withObjects(
                        folders.stream()
                                .filter(folder -> !folder.key().equals(own))
                                .toList(),
                        loop))
                .map(others -> !others.isEmpty());
    }

    private Note<IdSet> ids(String prefix, String name) {
        return note(prefix, name, numbers -> new IdSet(LongStream.of(numbers)));
    }

    private <T extends Note.Content> Note<T> note(String prefix, String name, Function<long[], T> decoder) {
        return new Note<>(store, loop, ObjectKeys.note(clusterId, prefix, name), decoder);
    }
}
