package io.millrace.tiering.read;

import io.millrace.model.Promise;
import io.millrace.tiering.access.StoreAccess;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Runs searches of one kind in the store, with a time limit. Belongs to one event loop.
final class TimedSearches<T> {

    /// While so many searches have timed out and still wait for the store, new searches fail at once.
    private static final int MAX_ABANDONED = 64;

    private final StoreAccess access;
    private final long timeoutNs;
    private final T unavailable;
    private int abandoned;

    /// @param unavailable the result of a search that fails
    TimedSearches(StoreAccess access, long timeoutNs, T unavailable) {
        this.access = access;
        this.timeoutNs = timeoutNs;
        this.unavailable = unavailable;
    }

    /// @param search gets a test of whether its result is still wanted
    Promise<T> run(Function<BooleanSupplier, Promise<T>> search) {
        if (abandoned >= MAX_ABANDONED) return Promise.completed(unavailable);
        var result = new Promise<T>();
        var timeout = access.loop().schedule(timeoutNs, () -> {
            abandoned++;
            result.complete(unavailable);
        });
        search.apply(() -> !result.isDone()).thenAccept(found -> {
            timeout.cancel();
            if (result.isDone()) abandoned--;
            else result.complete(found);
        });
        return result;
    }
}
