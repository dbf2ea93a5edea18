package io.millrace.tiering.lead;

import io.millrace.metadata.image.ObjectId;
import io.millrace.model.Promise;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.Steps;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.ManifestChange;
import io.millrace.tiering.write.WriteContext;
import java.util.List;
import java.util.Set;

/// Gives up the records of missing objects. Consumers then skip their offsets, as after a compaction.
final class MissingRecords {

    private MissingRecords() {}

    static Promise<StoreResult<Boolean>> giveUp(WriteContext context, Leadership leadership, Set<ObjectId> missing) {
        var before = leadership.remote();
        var summary = before.objects();
        if (summary == null) return Steps.done();
        var change = new ManifestChange(context, leadership);
        var listed = StoreResult.then(context.manifests().load(leadership.id(), summary.manifest()), manifest -> {
            change.addEpochs(manifest.epochs());
            manifest.pages().forEach(change::drop);
            return context.manifests()
                    .forEachObject(
                            leadership.id(),
                            manifest.pages(),
                            () -> true,
                            object -> change.append(
                                    missing.contains(object.id())
                                            ? new RemoteObject(
                                                    leadership.ids().next(),
                                                    object.offsets(),
                                                    object.times(),
                                                    false,
                                                    List.of())
                                            : object));
        });
        var committed = StoreResult.then(
                listed,
                _ -> change.commit(
                        before,
                        new ManifestChange.Outcome(0, summary.lastEpoch(), summary.compaction()),
                        leadership::partition));
        committed.thenAccept(_ -> change.close());
        return committed;
    }
}
