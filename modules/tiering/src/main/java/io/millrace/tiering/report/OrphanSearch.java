package io.millrace.tiering.report;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageFinding;
import io.millrace.store.Listing;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.garbage.Evidence;
import io.millrace.tiering.garbage.IdSet;
import io.millrace.tiering.garbage.Reading;
import io.millrace.tiering.garbage.RestoreNotes;
import io.millrace.tiering.garbage.Verdict;
import io.millrace.tiering.read.NamedObjects;
import io.millrace.tiering.read.StoredObjects;
import io.millrace.tiering.write.WriteContext;
import java.util.function.Consumer;

/// Tells for the keys of a listing whether anything names them. Belongs to one event loop.
final class OrphanSearch {

    private static final String IS_DELETED_LATER = "; the cluster will delete it";
    private static final String IS_DISCARDABLE = "; it stays until `millrace storage discard`";
    private static final String STRAY =
            "no node has written it; the cluster leaves it, so delete it yourself if nobody needs it";

    private final StoreAccess access;
    private final RestoreNotes.Reader restoreNotes;

    /// The keys of a partition follow each other, so the objects of the last manifest are kept.
    private RemoteLog remote = RemoteLog.NONE;
    private Reading<IdSet> named = new Reading.Absent<>();

    OrphanSearch(WriteContext context) {
        this.access = context.access();
        this.restoreNotes = new RestoreNotes.Reader(access);
    }

    /// An object of the current leader epoch is no orphan: it is being uploaded, or its leader is about to delete
    /// it.
    Task<?> check(ClusterImage image, Listing.Entry entry, Consumer<StorageFinding> report) {
        return explain(image, entry.key()).onSuccess(detail -> {
            if (!detail.isEmpty())
                report.accept(new StorageFinding(StorageFinding.Kind.ORPHANED, entry.key(), entry.sizeBytes(), detail));
        });
    }

    private Task<String> explain(ClusterImage image, String key) {
        var partition = ObjectKeys.partitionOf(key).orElse(null);
        var id = ObjectKeys.idOf(key).orElse(null);
        if (partition == null || id == null) return Task.of(STRAY);
        boolean isEarlier =
                image.partition(partition).stream().allMatch(state -> id.leaderEpoch() < state.leaderEpoch());
        var writer = isEarlier ? Verdict.Writer.EARLIER_LEADER : Verdict.Writer.RUNNING_CHANGE;
        var owner = Evidence.Owner.of(partition, image);
        var name = image.topic(partition.topicId()).map(Topic::name).orElse("") + "-" + partition.index();
        boolean isHeld = owner == Evidence.Owner.EXISTS && access.holds().count() > 0;
        var log = isEarlier ? image.remoteLogs().of(partition) : RemoteLog.NONE;
        return restoreNotes
                .read(partition)
                .then(RestoreNotes::requireReadable)
                .then(notes -> load(partition, log).map(ids -> new Evidence(owner, ids, notes, isHeld)))
                .map(evidence -> explain(Verdict.ofSweep(key, writer, evidence, access.committedMs()), owner, name));
    }

    /// Empty for an object that is no orphan.
    private static String explain(Verdict verdict, Evidence.Owner owner, String name) {
        if (!(verdict instanceof Verdict.Keep(var reason)))
            return (owner == Evidence.Owner.DELETED ? "its topic was deleted" : name + " does not need it any more")
                    + IS_DELETED_LATER;
        return switch (reason) {
            case STRAY -> STRAY;
            case UNADOPTED, INHERITED -> "the restore has not adopted it" + IS_DISCARDABLE;
            case UNKNOWN_TOPIC -> "this cluster does not know its topic" + IS_DISCARDABLE;
            case HELD, OTHER_HISTORY -> name + " does not name it; it is held, see `millrace storage status`";
            case NEEDED, UNREADABLE -> "";
        };
    }

    /// Unreadable if the manifest is missing or corrupt, which the verification has reported already.
    private Task<Reading<IdSet>> load(PartitionId partition, RemoteLog current) {
        var summary = current.objects();
        if (summary == null) return Task.of(new Reading.Absent<>());
        if (current.equals(remote)) return Task.of(named);
        return NamedObjects.read(new StoredObjects(access, partition), summary.manifest(), current.startOffset())
                .map(contents -> {
                    remote = current;
                    named = contents.isEmpty()
                            ? new Reading.Unreadable<>("the manifest is missing or corrupt")
                            : new Reading.Present<>(IdSet.of(contents.get().ids()));
                    return named;
                });
    }
}
