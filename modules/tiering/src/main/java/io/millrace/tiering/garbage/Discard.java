package io.millrace.tiering.garbage;

import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageAnswer.Discarded;
import io.millrace.store.Listing;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import java.util.List;
import java.util.Map;

/// Deletes objects for an operator, whatever is held. A dry run counts the same objects, and changes nothing.
public record Discard(StoreAccess access, boolean isDryRun) {

    /// Follows [Verdict#ofDiscard], and adopts the inherited objects.
    public Task<Discarded> run(PartitionId partition, Map<Listing.Entry, Verdict.Writer> objects, Evidence evidence) {
        // what is inherited is read only if a verdict depends on it
        if (select(objects, evidence, new Verdict.Keep(Verdict.Reason.UNREADABLE))
                .isEmpty()) return Task.of(Discarded.NONE);
        var notes = new Notes(access);
        var read = evidence.owner() == Evidence.Owner.UNKNOWN
                ? Task.of(IdSet.EMPTY)
                : notes.inherited(partition).read().then(note -> note.orElse(IdSet.EMPTY));
        return read.map(ids -> evidence.withInherited(new Reading.Present<>(ids)))
                .then(complete -> {
                    var inherited = select(objects, complete, new Verdict.Keep(Verdict.Reason.INHERITED));
                    var ids = inherited.stream().flatMap(entry -> ObjectKeys.idOf(entry.key()).stream());
                    var adopted = isDryRun || inherited.isEmpty() ? Task.done() : notes.adopt(partition, ids);
                    return adopted.then(_ -> run(select(objects, complete, new Verdict.Delete())));
                });
    }

    private static List<Listing.Entry> select(
            Map<Listing.Entry, Verdict.Writer> objects, Evidence evidence, Verdict wanted) {
        return objects.entrySet().stream()
                .filter(object ->
                        wanted.equals(Verdict.ofDiscard(object.getKey().key(), object.getValue(), evidence)))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Discards all of `objects`.
    public Task<Discarded> run(List<Listing.Entry> objects) {
        long bytes = objects.stream().mapToLong(Listing.Entry::sizeBytes).sum();
        var deletions = new Deletions(access.store(), access.loop(), access.check()::mayDelete);
        var deleted = isDryRun ? Task.done() : deletions.run(objects.stream().map(Listing.Entry::key));
        return deleted.map(_ -> new Discarded(0, objects.size(), bytes, 0));
    }
}
