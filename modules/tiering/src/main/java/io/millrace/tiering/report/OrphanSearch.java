package io.millrace.tiering.report;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.storage.StorageFinding;
import io.millrace.store.Listing;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.Steps;
import io.millrace.tiering.read.NamedObjects;
import io.millrace.tiering.write.WriteContext;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tells for the keys of a listing whether anything names them. Belongs to one event loop.
final class OrphanSearch {

    private static final String IS_DELETED_LATER = "; the cluster will delete it";
    private static final String IS_KEPT = "; the cluster leaves it, so delete it yourself if nobody needs it";

    private final WriteContext context;

    /// The keys of a partition follow each other, so the objects of the last manifest are kept.
    private RemoteLog remote = RemoteLog.NONE;
    private @Nullable NamedObjects named;

    OrphanSearch(WriteContext context) {
        this.context = context;
    }

    /// An object of the current leader epoch is no orphan: it is being uploaded, or its leader is about to delete
    /// it.
    Promise<StoreResult<Boolean>> check(ClusterImage image, Listing.Entry entry, Consumer<StorageFinding> report) {
        Consumer<String> orphan = detail ->
                report.accept(new StorageFinding(StorageFinding.Kind.ORPHANED, entry.key(), entry.sizeBytes(), detail));
        var partition = ObjectKeys.partitionOf(entry.key());
        var id = ObjectKeys.idOf(entry.key());
        if (partition.isEmpty() || id.isEmpty()) {
            orphan.accept("no node has written it" + IS_KEPT);
            return Steps.done();
        }
        var state = image.partition(partition.get());
        if (state.isEmpty()) {
            orphan.accept(
                    image.wasDeleted(partition.get().topicId())
                            ? "its topic was deleted" + IS_DELETED_LATER
                            : "this cluster does not know its topic" + IS_KEPT);
            return Steps.done();
        }
        if (id.get().leaderEpoch() >= state.get().leaderEpoch()) return Steps.done();
        var name = image.topic(partition.get().topicId()).orElseThrow().name() + "-"
                + partition.get().index();
        return load(partition.get(), image.remoteLogs().of(partition.get()))
                .map(result -> result.map(known -> {
                    if (known.isPresent() && !known.get().contains(id.get()))
                        orphan.accept("%s does not need it any more%s".formatted(name, IS_DELETED_LATER));
                    return true;
                }));
    }

    /// Empty if the manifest is missing or corrupt, which the verification has reported already.
    private Promise<StoreResult<Optional<NamedObjects>>> load(PartitionId partition, RemoteLog current) {
        if (current.objects() != null && current.equals(remote))
            return Promise.completed(StoreResult.of(Optional.ofNullable(named)));
        return NamedObjects.load(context.manifests(), partition, current).map(result -> {
            boolean isDamaged = result instanceof StoreResult.Failed<NamedObjects>(var failure) && failure.isOfObject();
            var loaded = isDamaged ? StoreResult.of(Optional.<NamedObjects>empty()) : result.map(Optional::of);
            return loaded.map(objects -> {
                remote = current;
                named = objects.orElse(null);
                return objects;
            });
        });
    }
}
