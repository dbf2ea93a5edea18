package io.millrace.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The result of an asynchronous operation: a `CompletableFuture` for a single event loop, without failures.
///
/// A promise belongs to one event loop. It is completed there, once, and runs its callbacks inside [#complete]. It
/// never completes exceptionally: expected errors are values of `T`, and anything else is thrown where it happens.
///
/// @param <T> the type of the result, which is never null
public final class Promise<T> {

    private @Nullable T value;
    private @Nullable Consumer<? super T> firstCallback;
    private @Nullable List<Consumer<? super T>> otherCallbacks;

    public Promise() {}

    /// A promise that is already complete.
    public static <T> Promise<T> completed(T value) {
        var promise = new Promise<T>();
        promise.value = value;
        return promise;
    }

    /// Completes when all of `promises` are complete, with their values in the same order.
    public static <T> Promise<List<T>> allOf(List<Promise<T>> promises) {
        var all = new Promise<List<T>>();
        int[] pending = {1};
        Consumer<Object> countDown = _ -> {
            if (--pending[0] == 0)
                all.complete(promises.stream().map(Promise::value).toList());
        };
        for (var promise : promises) {
            if (promise.isDone()) continue;
            pending[0]++;
            promise.thenAccept(countDown);
        }
        countDown.accept(promises);
        return all;
    }

    /// Starts `work` for each of `items`, and completes with the values in the same order.
    public static <I, T> Promise<List<T>> allOf(Collection<I> items, Function<I, Promise<T>> work) {
        return allOf(items.stream().map(work).toList());
    }

    public boolean isDone() {
        return value != null;
    }

    /// The value.
    ///
    /// @throws IllegalStateException when the promise is not complete; see [#isDone]
    public T value() {
        if (value == null) throw new IllegalStateException("the promise is not complete");
        return value;
    }

    /// Completes the promise and runs its callbacks in the order in which they were added.
    public void complete(T result) {
        if (value != null) throw new IllegalStateException("the promise is already complete, with " + value);
        value = result;
        var callback = firstCallback;
        var callbacks = otherCallbacks;
        firstCallback = null;
        otherCallbacks = null;
        if (callback != null) callback.accept(result);
        if (callbacks != null) callbacks.forEach(other -> other.accept(result));
    }

    /// Calls `callback` with the value: at once if the promise is complete, otherwise on completion.
    public void thenAccept(Consumer<? super T> callback) {
        if (value != null) {
            callback.accept(value);
        } else if (firstCallback == null) {
            firstCallback = callback;
        } else {
            if (otherCallbacks == null) otherCallbacks = new ArrayList<>(2);
            otherCallbacks.add(callback);
        }
    }

    public <U> Promise<U> map(Function<? super T, ? extends U> function) {
        if (value != null) return Promise.completed(function.apply(value));
        var mapped = new Promise<U>();
        thenAccept(result -> mapped.complete(function.apply(result)));
        return mapped;
    }

    public <U> Promise<U> flatMap(Function<? super T, Promise<U>> function) {
        if (value != null) return function.apply(value);
        var mapped = new Promise<U>();
        thenAccept(result -> function.apply(result).thenAccept(mapped::complete));
        return mapped;
    }

    /// Continues with work that may fail.
    public <U> Task<U> then(Function<? super T, ? extends Task<? extends U>> next) {
        var task = new Task<U>();
        thenAccept(result -> task.follow(next.apply(result)));
        return task;
    }

    /// Like [#map], for a function that may fail.
    public <U> Task<U> tryMap(Function<? super T, Result<U>> function) {
        return then(result -> Task.completed(function.apply(result)));
    }

    /// A task that succeeds with the value.
    public Task<T> asTask() {
        return tryMap(Result::of);
    }
}
