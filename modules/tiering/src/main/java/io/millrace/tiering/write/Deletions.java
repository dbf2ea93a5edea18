package io.millrace.tiering.write;

import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.store.Listing;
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
    public static Task<?> run(StoreAccess access, List<Listing.Entry> objects, BooleanSupplier isAllowed) {
        var outcomes = new ArrayList<Result<Boolean>>();
        // an object that cannot be deleted does not hold up the others
        return Task.forEachConcurrently(
                        objects,
                        AT_A_TIME,
                        object -> isAllowed.getAsBoolean()
                                ? access.store()
                                        .delete(object.key(), access.loop())
                                        .mapResult(result -> Result.of(outcomes.add(result)))
                                : Task.failed("it is not certain that this cluster may still delete objects"))
                .then(_ -> Task.forEach(outcomes, Task::completed));
    }

    /// Like [#discard], for objects of partitions, but spares their [Inheritance].
    public static Task<StorageAnswer.Discarded> discardLeftovers(
            StoreAccess access, List<Listing.Entry> objects, boolean isDryRun) {
        return Inheritance.adopt(access, objects, isDryRun).then(others -> discard(access, others, isDryRun));
    }

    /// Deletes objects for an operator, whatever is held, or only counts them.
    public static Task<StorageAnswer.Discarded> discard(
            StoreAccess access, List<Listing.Entry> objects, boolean isDryRun) {
        var count = new StorageAnswer.Discarded(
                0,
                objects.size(),
                objects.stream().mapToLong(Listing.Entry::sizeBytes).sum(),
                0);
        return (isDryRun ? Task.done() : run(access, objects, access.check()::mayDelete)).map(_ -> count);
    }
}
