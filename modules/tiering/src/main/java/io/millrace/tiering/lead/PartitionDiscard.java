package io.millrace.tiering.lead;

import io.millrace.model.Promise;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.store.StoreFailure;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.Hold;
import io.millrace.tiering.access.Permits;
import io.millrace.tiering.access.Steps;
import io.millrace.tiering.read.Adoption;
import io.millrace.tiering.write.Deletions;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.ManifestChange;
import io.millrace.tiering.write.WriteContext;
import java.util.List;
import java.util.Set;

/// The part of a leader in `millrace storage discard`: repairs the manifest, deletes the objects that this cluster has
/// neither written nor adopted, and ends the holds of the partition. No sweep or change may run meanwhile.
record PartitionDiscard(WriteContext context, Leadership leadership, Permits transfers, StorageQuery.Discard query) {

    Promise<StoreResult<StorageAnswer.Discarded>> run() {
        return StoreResult.then(
                inventory(),
                inventory -> inventory.isComplete()
                        ? delete(inventory, 0)
                        : StoreResult.then(Repair.plan(context.access(), leadership), this::repair));
    }

    private Promise<StoreResult<Inventory>> inventory() {
        return Inventory.take(context.access(), leadership, leadership.ids().count());
    }

    private Promise<StoreResult<StorageAnswer.Discarded>> repair(Repair repair) {
        long lost = repair.lostOffsets();
        if (lost > 0 && !query.includesMissing())
            return Promise.completed(StoreResult.failed(
                    StoreFailure.Kind.REFUSED,
                    ("%d offsets of %s are neither on its leader's disk nor in intact objects of this cluster. Put back what"
                                    + " `millrace storage verify` names; or save what other objects have with `millrace topic restore NAME --as NEW`,"
                                    + " and give the rest up with --missing")
                            .formatted(lost, leadership.name())));
        if (query.isDryRun())
            return StoreResult.then(
                    Inventory.preview(context.access(), leadership, repair), after -> delete(after, lost));
        context.garbage().forget(Set.of(leadership.id()));
        var repaired = StoreResult.then(new Upload(context, leadership, transfers).run(repair), _ -> inventory());
        return StoreResult.then(
                repaired,
                after -> after.isComplete() ? delete(after, lost) : Promise.completed(ManifestChange.interrupted()));
    }

    private Promise<StoreResult<StorageAnswer.Discarded>> delete(Inventory inventory, long lostOffsets) {
        return StoreResult.then(
                Deletions.discardLeftovers(context.access(), inventory.foreign(), query.isDryRun()),
                deleted -> (query.isDryRun() ? Steps.done() : release(inventory))
                        .map(result ->
                                result.map(_ -> deleted.plus(new StorageAnswer.Discarded(1, 0, 0, lostOffsets)))));
    }

    private Promise<StoreResult<Boolean>> release(Inventory inventory) {
        var access = context.access();
        return StoreResult.then(
                Adoption.extend(inventory.stored(), access.image().clusterId(), inventory.namedIds()),
                _ -> Steps.forEach(
                        List.of(Hold.Reason.values()),
                        reason -> access.holds().release(new Hold(reason, leadership.id()), access)));
    }
}
