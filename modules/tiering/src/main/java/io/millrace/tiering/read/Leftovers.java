package io.millrace.tiering.read;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.store.Listing;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.Steps;
import io.millrace.tiering.access.StoreAccess;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tells for the keys of a listing whether a restore has left them over; see [Adoption]. Belongs to one event loop.
public final class Leftovers {

    private final StoreAccess access;

    /// The keys of a partition follow each other, so its adoption is kept.
    private @Nullable PartitionId partition;

    private Adoption adoption = Adoption.NONE;
    private boolean hasFoundAny;

    public Leftovers(StoreAccess access) {
        this.access = access;
    }

    public Promise<StoreResult<Boolean>> contains(String key) {
        var owner = ObjectKeys.partitionOf(key);
        var id = ObjectKeys.idOf(key);
        if (owner.isEmpty() || id.isEmpty()) return Promise.completed(StoreResult.of(false));
        var read = owner.get().equals(partition)
                ? Promise.completed(StoreResult.of(adoption))
                : Adoption.read(
                        new StoredObjects(access.store(), access.loop(), owner.get()),
                        access.image().clusterId());
        return read.map(result -> result.map(found -> {
            partition = owner.get();
            adoption = found;
            hasFoundAny |= found.excludes(id.get());
            return found.excludes(id.get());
        }));
    }

    /// The entries that are left over, or else all other entries.
    public Promise<StoreResult<List<Listing.Entry>>> select(List<Listing.Entry> entries, boolean areLeftOver) {
        var selected = new ArrayList<Listing.Entry>();
        return Steps.forEach(
                        entries,
                        entry -> contains(entry.key())
                                .map(result ->
                                        result.map(isLeftOver -> isLeftOver == areLeftOver && selected.add(entry))))
                .map(result -> result.map(_ -> selected));
    }

    public boolean hasFoundAny() {
        return hasFoundAny;
    }
}
