package io.millrace.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Asynchronous work that has started and may fail: a [Promise] of a [Result]. The first failure skips the
/// remaining steps of a chain or a loop. Belongs to one event loop.
///
/// Work that only succeeds or fails is a `Task<?>`.
public final class Task<T> {

    /// [#collect] starts further requests when so many have completed.
    private static final int MAX_AT_A_TIME = 64;

    private final Promise<Result<T>> result = new Promise<>();
    private @Nullable Function<RuntimeException, Failure> guard;

    /// A task that its creator will [#complete].
    public Task() {}

    public static <T> Task<T> completed(Result<T> result) {
        var task = new Task<T>();
        task.complete(result);
        return task;
    }

    public static <T> Task<T> from(Promise<Result<T>> promise) {
        return promise.then(Task::completed);
    }

    public static <T> Task<T> of(T value) {
        return completed(Result.of(value));
    }

    /// A step that has nothing left to do.
    public static Task<Boolean> done() {
        return of(true);
    }

    public static <T> Task<T> failed(Failure.Kind kind, String message) {
        return completed(Result.failed(kind, message));
    }

    /// See [Result#failed(String)].
    public static <T> Task<T> failed(String message) {
        return completed(Result.failed(message));
    }

    /// Starts `next` when this task has succeeded.
    public <U> Task<U> then(Function<? super T, ? extends Task<? extends U>> next) {
        return handle(outcome -> switch (outcome) {
            case Result.Success<T>(var value) -> start(next, value);
            case Result.Failed<T>(var failure) -> completed(new Result.Failed<U>(failure));
        });
    }

    private <U> Task<? extends U> start(Function<? super T, ? extends Task<? extends U>> next, T value) {
        try {
            return next.apply(value);
        } catch (RuntimeException e) {
            if (guard == null) throw e;
            return completed(new Result.Failed<U>(guard.apply(e)));
        }
    }

    public <U> Task<U> map(Function<? super T, U> function) {
        return then(value -> of(function.apply(value)));
    }

    /// Like [#map], for a function that may fail.
    public <U> Task<U> tryMap(Function<? super T, Result<U>> function) {
        return then(value -> completed(function.apply(value)));
    }

    /// Starts `next` when this task has succeeded, and combines the two values.
    public <U, V> Task<V> combine(Supplier<Task<U>> next, BiFunction<T, U, V> function) {
        return then(first -> next.get().map(second -> function.apply(first, second)));
    }

    /// Passes the value of a success to `action`, and on to the next step.
    public Task<T> onSuccess(Consumer<? super T> action) {
        return map(value -> {
            action.accept(value);
            return value;
        });
    }

    /// Fails unless the value meets `condition`.
    public Task<T> require(Predicate<? super T> condition, Failure.Kind kind, String message) {
        return then(value -> condition.test(value) ? of(value) : failed(kind, message));
    }

    /// Starts `fallback` when this task has failed.
    public Task<T> recover(Function<Failure, Task<T>> fallback) {
        return handle(outcome -> outcome instanceof Result.Failed<T>(var failure) ? fallback.apply(failure) : this);
    }

    /// Succeeds with `value` if the failure is [Failure.Kind#NOT_FOUND].
    public Task<T> ifNotFound(T value) {
        return handle(outcome -> outcome.hasFailed(Failure.Kind.NOT_FOUND) ? of(value) : this);
    }

    /// Passes a failure to `action`, before any later step runs.
    public Task<T> onFailure(Consumer<Failure> action) {
        thenAccept(outcome -> {
            if (outcome instanceof Result.Failed<T>(var failure)) action.accept(failure);
        });
        return this;
    }

    /// Runs `action` after a success or a failure, before any later step.
    public Task<T> andFinally(Runnable action) {
        thenAccept(_ -> action.run());
        return this;
    }

    /// Starts `next` when this task has succeeded or failed.
    public <U> Task<U> handle(Function<Result<T>, ? extends Task<? extends U>> next) {
        var chained = new Task<U>();
        thenAccept(outcome -> {
            chained.inheritGuard(this);
            chained.follow(next.apply(outcome));
        });
        return chained;
    }

    /// Like [#handle], for a function that does not wait.
    public <U> Task<U> mapResult(Function<Result<T>, Result<U>> function) {
        return handle(outcome -> completed(function.apply(outcome)));
    }

    /// Ends a chain: the value, or what `fallback` makes of the failure.
    public Promise<T> orElse(Function<Failure, T> fallback) {
        return result.map(outcome -> switch (outcome) {
            case Result.Success<T>(var value) -> value;
            case Result.Failed<T>(var failure) -> fallback.apply(failure);
        });
    }

    /// Marks the value as input that can be anything. If a step throws that follows the success of this task, or
    /// of a task that waits for it, `guard` makes a failure of the exception. Other exceptions are not caught.
    public Task<T> guarded(Function<RuntimeException, Failure> guard) {
        this.guard = guard;
        return this;
    }

    private void inheritGuard(Task<?> earlier) {
        if (guard == null) guard = earlier.guard;
    }

    /// Completes this task when and as `other` does.
    void follow(Task<? extends T> other) {
        other.thenAccept(outcome -> {
            inheritGuard(other);
            complete(outcome.map(value -> value));
        });
    }

    public Promise<Result<T>> result() {
        return result;
    }

    /// See [Promise#complete].
    public void complete(Result<T> outcome) {
        result.complete(outcome);
    }

    /// See [Promise#thenAccept].
    public void thenAccept(Consumer<? super Result<T>> callback) {
        result.thenAccept(callback);
    }

    /// Runs `step` as long as `condition` holds before it. Steps that complete at once do not deepen the stack.
    public static Task<Boolean> whileTrue(BooleanSupplier condition, Supplier<? extends Task<?>> step) {
        return repeat(() -> condition.getAsBoolean() ? step.get().map(_ -> true) : of(false))
                .map(_ -> true);
    }

    /// Runs `step` until it completes with false.
    public static Task<Boolean> repeat(Supplier<Task<Boolean>> step) {
        var loop = new Task<Boolean>();
        resume(loop, step.get(), step);
        return loop;
    }

    private static void resume(Task<Boolean> loop, Task<Boolean> first, Supplier<Task<Boolean>> step) {
        var current = first;
        while (current.result.isDone() && current.result.value().equals(Result.of(true))) {
            loop.inheritGuard(current);
            current = step.get();
        }
        var last = current;
        if (last.result.isDone()) loop.follow(last);
        else last.thenAccept(_ -> resume(loop, last, step));
    }

    /// Runs `step` for one item after the other, as long as `condition` holds before it.
    public static <I> Task<Boolean> forEach(
            List<I> items, BooleanSupplier condition, Function<I, ? extends Task<?>> step) {
        var remaining = items.iterator();
        return whileTrue(() -> remaining.hasNext() && condition.getAsBoolean(), () -> step.apply(remaining.next()));
    }

    public static <I> Task<Boolean> forEach(List<I> items, Function<I, ? extends Task<?>> step) {
        return forEach(items, () -> true, step);
    }

    /// Runs `step` for `width` items at a time. After a failure, no further step begins.
    public static <I> Task<Boolean> forEachConcurrently(List<I> items, int width, Function<I, ? extends Task<?>> step) {
        var remaining = new ArrayDeque<>(items);
        var lanes = new ArrayList<Task<?>>();
        for (int i = 0; i < width; i++) {
            lanes.add(whileTrue(() -> !remaining.isEmpty(), () -> step.apply(remaining.remove())));
            lanes.getLast().thenAccept(_ -> remaining.clear());
        }
        return allOf(lanes).map(_ -> true);
    }

    /// Like [#forEachConcurrently], but goes on after a failure, and fails only at the end.
    public static <I> Task<?> tryEach(List<I> items, int width, Function<I, ? extends Task<?>> step) {
        var outcomes = new ArrayList<Result<?>>();
        return forEachConcurrently(items, width, item -> step.apply(item).handle(outcome -> of(outcomes.add(outcome))))
                .then(_ -> forEach(outcomes, Task::completed));
    }

    /// Waits for all `tasks`, also after a failure. Completes with their values, or with the first failure.
    public static <T> Task<List<T>> allOf(List<? extends Task<? extends T>> tasks) {
        var values = new ArrayList<T>();
        return forEach(tasks, task -> task.handle(_ -> done()))
                .then(_ -> forEach(tasks, task -> task.onSuccess(values::add)))
                .map(_ -> values);
    }

    /// Asks about all items, some at a time, and fails if any request does. It gives up on the rest only if all
    /// requests at a time fail, as they do when the other side is away.
    public static <I, T> Task<List<T>> collect(Collection<I> items, Function<I, Task<T>> request) {
        var started = new ArrayList<Task<T>>();
        var rounds =
                items.stream().gather(Gatherers.<I>windowFixed(MAX_AT_A_TIME)).toList();
        var asked = forEach(rounds, round -> {
            var tasks = round.stream().map(request).toList();
            started.addAll(tasks);
            return allOf(tasks)
                    .handle(all -> tasks.stream().anyMatch(task -> task.result.value() instanceof Result.Success)
                            ? done()
                            : completed(all));
        });
        return asked.handle(_ -> allOf(started));
    }

    /// Like [#collect], for requests that are answered with lists.
    public static <I, T> Task<List<T>> flatCollect(Collection<I> items, Function<I, Task<List<T>>> request) {
        return collect(items, request)
                .map(lists -> lists.stream().flatMap(List::stream).toList());
    }
}
