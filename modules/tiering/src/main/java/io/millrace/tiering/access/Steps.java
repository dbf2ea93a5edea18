package io.millrace.tiering.access;

import io.millrace.model.Promise;
import io.millrace.store.Listing;
import io.millrace.store.StoreFailure;
import io.millrace.store.StoreResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Loops of asynchronous steps on one event loop. The first failure ends a loop. Steps that complete at once do
/// not deepen the stack.
public final class Steps {

    private static final int CONFIRMATIONS = 2;

    private Steps() {}

    /// A step that has succeeded.
    public static Promise<StoreResult<Boolean>> done() {
        return Promise.completed(StoreResult.of(true));
    }

    /// Runs `step` as long as `condition` holds before it.
    public static Promise<StoreResult<Boolean>> whileTrue(
            BooleanSupplier condition, Supplier<Promise<StoreResult<Boolean>>> step) {
        var result = new Promise<StoreResult<Boolean>>();
        resume(StoreResult.of(true), condition, step, result);
        return result;
    }

    private static void resume(
            StoreResult<Boolean> last,
            BooleanSupplier condition,
            Supplier<Promise<StoreResult<Boolean>>> step,
            Promise<StoreResult<Boolean>> result) {
        var outcome = last;
        while (outcome instanceof StoreResult.Success<Boolean> && condition.getAsBoolean()) {
            var running = step.get();
            if (!running.isDone()) {
                running.thenAccept(next -> resume(next, condition, step, result));
                return;
            }
            outcome = running.value();
        }
        result.complete(outcome);
    }

    /// Runs `step` for one item after the other, as long as `condition` holds before it.
    public static <T> Promise<StoreResult<Boolean>> forEach(
            List<T> items, BooleanSupplier condition, Function<T, Promise<StoreResult<Boolean>>> step) {
        var remaining = items.iterator();
        return whileTrue(() -> remaining.hasNext() && condition.getAsBoolean(), () -> step.apply(remaining.next()));
    }

    public static <T> Promise<StoreResult<Boolean>> forEach(
            List<T> items, Function<T, Promise<StoreResult<Boolean>>> step) {
        return forEach(items, () -> true, step);
    }

    /// Runs `step` for `width` items at a time. After a failure, no further step begins.
    public static <T> Promise<StoreResult<Boolean>> forEachConcurrently(
            List<T> items, int width, Function<T, Promise<StoreResult<Boolean>>> step) {
        var remaining = new ArrayDeque<>(items);
        var lanes = Stream.generate(() -> whileTrue(() -> !remaining.isEmpty(), () -> step.apply(remaining.remove()))
                        .map(result -> {
                            remaining.clear();
                            return result;
                        }))
                .limit(width)
                .toList();
        return Promise.allOf(lanes).flatMap(results -> forEach(results, Promise::completed));
    }

    /// Reads an object. Empty if the store says several times that it is missing or corrupt.
    public static <T> Promise<StoreResult<Optional<T>>> find(Supplier<Promise<StoreResult<T>>> read) {
        return confirm(read)
                .map(result -> result instanceof StoreResult.Failed<T>(var failure) && failure.isOfObject()
                        ? StoreResult.of(Optional.<T>empty())
                        : result.map(Optional::of));
    }

    /// Repeats a read that finds its object missing or corrupt, since a single response may be false.
    public static <T> Promise<StoreResult<T>> confirm(Supplier<Promise<StoreResult<T>>> read) {
        var outcome = read.get();
        for (int i = 0; i < CONFIRMATIONS; i++)
            outcome = outcome.flatMap(
                    result -> result instanceof StoreResult.Failed<T>(var failure) && failure.isOfObject()
                            ? read.get()
                            : Promise.completed(result));
        return outcome;
    }

    /// All entries of a listing.
    public static Promise<StoreResult<List<Listing.Entry>>> listAll(
            Function<String, Promise<StoreResult<Listing>>> list) {
        var entries = new ArrayList<Listing.Entry>();
        return forEachPage(list, page -> Promise.completed(StoreResult.of(entries.addAll(page.entries()))))
                .map(result -> result.map(_ -> entries));
    }

    /// Passes each page of a listing to `step`.
    ///
    /// @param list lists the page after a key
    public static Promise<StoreResult<Boolean>> forEachPage(
            Function<String, Promise<StoreResult<Listing>>> list,
            Function<Listing, Promise<StoreResult<Boolean>>> step) {
        var after = new ArrayDeque<>(List.of(""));
        return whileTrue(() -> !after.isEmpty(), () -> {
            var key = after.remove();
            return StoreResult.then(list.apply(key), page -> {
                if (page.hasMore() && page.lastKey().compareTo(key) <= 0)
                    return Promise.completed(
                            StoreResult.<Boolean>failed(StoreFailure.Kind.INVALID, "a listing does not advance"));
                if (page.hasMore()) after.add(page.lastKey());
                return step.apply(page);
            });
        });
    }
}
