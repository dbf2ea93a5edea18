package io.millrace.tiering.lead;

import io.millrace.model.Promise;
import io.millrace.store.Listing;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.Steps;
import io.millrace.tiering.read.NamedObjects;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.WriteContext;
import java.util.Optional;

/// Finds the objects of a partition that no manifest names, and none can: those of earlier leader epochs, and
/// those of this leader's changes that have ended. The listing only says what to look at; it proves nothing.
final class OrphanSweep {

    private final WriteContext context;
    private final Leadership leadership;
    private final long endedIds;

    /// @param endedIds how many of the leader's ids belong to changes that have ended
    OrphanSweep(WriteContext context, Leadership leadership, long endedIds) {
        this.context = context;
        this.leadership = leadership;
        this.endedIds = endedIds;
    }

    /// @return whether all orphans have been added to the garbage
    Promise<StoreResult<Boolean>> run() {
        var access = context.access();
        var prefix = ObjectKeys.prefix(leadership.id());
        return StoreResult.then(
                        NamedObjects.load(context.manifests(), leadership.id(), leadership.remote()),
                        named -> Steps.forEachPage(
                                after -> access.store().list(prefix, after, access.loop()),
                                page -> collect(page, named)))
                .map(result -> result.map(_ -> !context.garbage().isFull()));
    }

    private Promise<StoreResult<Boolean>> collect(Listing page, NamedObjects named) {
        for (var entry : page.entries()) {
            boolean isOrphan = ObjectKeys.partitionOf(entry.key()).equals(Optional.of(leadership.id()))
                    && ObjectKeys.idOf(entry.key())
                            .filter(id -> leadership.ids().isBefore(id, endedIds) && !named.contains(id))
                            .isPresent();
            if (isOrphan) context.garbage().add(entry.key());
        }
        return Steps.done();
    }
}
