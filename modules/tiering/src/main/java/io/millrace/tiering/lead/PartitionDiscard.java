package io.millrace.tiering.lead;

import io.millrace.model.Failure;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.tiering.access.Hold;
import io.millrace.tiering.access.Permits;
import io.millrace.tiering.garbage.Discard;
import io.millrace.tiering.garbage.Notes;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.ManifestChange;
import io.millrace.tiering.write.WriteContext;
import java.util.List;
import java.util.Set;

/// The part of a leader in `millrace storage discard`: repairs the manifest, deletes the objects that this cluster has
/// neither written nor adopted, and ends the holds of the partition. No sweep or change may run meanwhile.
record PartitionDiscard(WriteContext context, Leadership leadership, Permits transfers, StorageQuery.Discard query) {

    Task<StorageAnswer.Discarded> run() {
        return inventory()
                .then(inventory -> inventory.isComplete()
                        ? delete(inventory, 0)
                        : Repair.plan(context.access(), leadership).then(this::repair));
    }

    private Task<Inventory> inventory() {
        return Inventory.take(context.access(), leadership, leadership.ids().count());
    }

    private Task<StorageAnswer.Discarded> repair(Repair repair) {
        long lost = repair.lostOffsets();
        if (lost > 0 && !query.includesMissing())
            return Task.failed(
                    Failure.Kind.REFUSED,
                    ("%d offsets of %s are neither on its leader's disk nor in intact objects of this cluster. Put back what"
                                    + " `millrace storage verify` names; or save what other objects have with `millrace topic restore NAME --as NEW`,"
                                    + " and give the rest up with --missing")
                            .formatted(lost, leadership.name()));
        if (query.isDryRun())
            return Inventory.preview(context.access(), leadership, repair).then(after -> delete(after, lost));
        context.garbage().forget(Set.of(leadership.id()));
        var repaired = new Upload(context, leadership, transfers).run(repair).then(_ -> inventory());
        return repaired.then(after -> after.isComplete() ? delete(after, lost) : ManifestChange.interrupted());
    }

    private Task<StorageAnswer.Discarded> delete(Inventory inventory, long lostOffsets) {
        return new Discard(context.access(), query.isDryRun())
                .run(leadership.id(), inventory.unnamed(), inventory.evidence())
                .then(deleted -> (query.isDryRun() ? Task.done() : release(inventory))
                        .map(_ -> deleted.plus(new StorageAnswer.Discarded(1, 0, 0, lostOffsets))));
    }

    private Task<?> release(Inventory inventory) {
        var access = context.access();
        return new Notes(access)
                .adopt(leadership.id(), inventory.namedIds())
                .then(_ -> Task.forEach(
                        List.of(Hold.Reason.values()),
                        reason -> access.holds().release(new Hold(reason, leadership.id()), access)));
    }
}
