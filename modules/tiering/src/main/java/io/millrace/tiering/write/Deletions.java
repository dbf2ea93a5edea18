package io.millrace.tiering.write;

import io.millrace.model.Promise;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.store.Listing;
import io.millrace.store.StoreFailure;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.Steps;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.read.Inheritance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Deletes objects at once, without the delay of [Garbage].
public final class Deletions {

    private static final int AT_A_TIME = 8;

    private Deletions() {}

    /// @param isAllowed asked before each request
    public static Promise<StoreResult<Boolean>> run(
            StoreAccess access, List<Listing.Entry> objects, BooleanSupplier isAllowed) {
        var outcomes = new ArrayList<StoreResult<Boolean>>();
        // an object that cannot be deleted does not hold up the others
        return StoreResult.then(
                Steps.forEachConcurrently(
                        objects,
                        AT_A_TIME,
                        object -> isAllowed.getAsBoolean()
                                ? access.store()
                                        .delete(object.key(), access.loop())
                                        .map(result -> StoreResult.of(outcomes.add(result)))
                                : Promise.completed(StoreResult.failed(
                                        StoreFailure.Kind.UNAVAILABLE,
                                        "it is not certain that this cluster may still delete objects"))),
                _ -> Steps.forEach(outcomes, Promise::completed));
    }

    /// Like [#discard], for objects of partitions, but spares their [Inheritance].
    public static Promise<StoreResult<StorageAnswer.Discarded>> discardLeftovers(
            StoreAccess access, List<Listing.Entry> objects, boolean isDryRun) {
        return StoreResult.then(
                Inheritance.adopt(access, objects, isDryRun), others -> discard(access, others, isDryRun));
    }

    /// Deletes objects for an operator, whatever is held, or only counts them.
    public static Promise<StoreResult<StorageAnswer.Discarded>> discard(
            StoreAccess access, List<Listing.Entry> objects, boolean isDryRun) {
        var count = new StorageAnswer.Discarded(
                0,
                objects.size(),
                objects.stream().mapToLong(Listing.Entry::sizeBytes).sum(),
                0);
        return (isDryRun ? Steps.done() : run(access, objects, access.check()::mayDelete))
                .map(result -> result.map(_ -> count));
    }
}
