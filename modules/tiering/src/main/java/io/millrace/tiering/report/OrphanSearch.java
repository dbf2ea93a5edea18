package io.millrace.tiering.report;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageFinding;
import io.millrace.store.Listing;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.read.Leftovers;
import io.millrace.tiering.read.NamedObjects;
import io.millrace.tiering.read.StoredObjects;
import io.millrace.tiering.write.WriteContext;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tells for the keys of a listing whether anything names them. Belongs to one event loop.
final class OrphanSearch {

    private static final String IS_DELETED_LATER = "; the cluster will delete it";
    private static final String IS_DISCARDABLE = "; it stays until `millrace storage discard`";
    private static final String IS_KEPT = "; the cluster leaves it, so delete it yourself if nobody needs it";

    private final StoreAccess access;
    private final Leftovers leftovers;

    /// The keys of a partition follow each other, so the objects of the last manifest are kept.
    private RemoteLog remote = RemoteLog.NONE;
    private @Nullable NamedObjects named;

    OrphanSearch(WriteContext context) {
        this.access = context.access();
        this.leftovers = new Leftovers(access);
    }

    /// An object of the current leader epoch is no orphan: it is being uploaded, or its leader is about to delete
    /// it.
    Task<?> check(ClusterImage image, Listing.Entry entry, Consumer<StorageFinding> report) {
        Consumer<String> orphan = detail ->
                report.accept(new StorageFinding(StorageFinding.Kind.ORPHANED, entry.key(), entry.sizeBytes(), detail));
        return leftovers.contains(entry.key()).then(isLeftOver -> {
            if (!isLeftOver) return explain(image, entry, orphan);
            orphan.accept("the restore has not adopted it" + IS_DISCARDABLE);
            return Task.done();
        });
    }

    private Task<?> explain(ClusterImage image, Listing.Entry entry, Consumer<String> orphan) {
        var partition = ObjectKeys.partitionOf(entry.key());
        var id = ObjectKeys.idOf(entry.key());
        if (partition.isEmpty() || id.isEmpty()) {
            orphan.accept("no node has written it" + IS_KEPT);
            return Task.done();
        }
        var state = image.partition(partition.get());
        if (state.isEmpty()) {
            orphan.accept(
                    image.wasDeleted(partition.get().topicId())
                            ? "its topic was deleted" + IS_DELETED_LATER
                            : "this cluster does not know its topic" + IS_DISCARDABLE);
            return Task.done();
        }
        if (id.get().leaderEpoch() >= state.get().leaderEpoch()) return Task.done();
        var name = image.topic(partition.get().topicId()).orElseThrow().name() + "-"
                + partition.get().index();
        return load(partition.get(), image.remoteLogs().of(partition.get())).onSuccess(known -> {
            if (known.isPresent() && !known.get().contains(id.get()))
                orphan.accept(
                        access.holds().count() > 0
                                ? name + " does not name it; it is held, see `millrace storage status`"
                                : name + " does not need it any more" + IS_DELETED_LATER);
        });
    }

    /// Empty if the manifest is missing or corrupt, which the verification has reported already.
    private Task<Optional<NamedObjects>> load(PartitionId partition, RemoteLog current) {
        var summary = current.objects();
        if (summary == null) return Task.of(Optional.of(NamedObjects.of(Optional.empty())));
        if (current.equals(remote)) return Task.of(Optional.ofNullable(named));
        return new StoredObjects(access, partition).contents(summary.manifest()).map(contents -> {
            remote = current;
            named = contents.isEmpty() ? null : NamedObjects.of(contents);
            return Optional.ofNullable(named);
        });
    }
}
