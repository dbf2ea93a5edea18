package io.millrace.tiering.access;

import io.millrace.model.Result;
import io.millrace.model.Task;
import java.util.Optional;
import java.util.function.Supplier;

/// Repeats a read that finds its object missing or corrupt, since a single response may be false.
public final class ConfirmedRead {

    private static final int CONFIRMATIONS = 2;

    private ConfirmedRead() {}

    /// Empty if the store says several times that the object is missing or corrupt.
    public static <T> Task<Optional<T>> find(Supplier<Task<T>> read) {
        return run(read)
                .mapResult(result -> isLost(result) ? Result.of(Optional.<T>empty()) : result.map(Optional::of));
    }

    /// Completes as the last read does.
    public static <T> Task<T> run(Supplier<Task<T>> read) {
        var outcome = read.get();
        for (int i = 0; i < CONFIRMATIONS; i++)
            outcome = outcome.handle(result -> isLost(result) ? read.get() : Task.completed(result));
        return outcome;
    }

    private static boolean isLost(Result<?> result) {
        return result instanceof Result.Failed<?>(var failure) && failure.isOfObject();
    }
}
