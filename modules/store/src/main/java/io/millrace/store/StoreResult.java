package io.millrace.store;

import io.millrace.model.Promise;
import java.util.function.Function;

/// The result of a request to an [ObjectStore], or of several.
public sealed interface StoreResult<T> {

    record Success<T>(T value) implements StoreResult<T> {}

    record Failed<T>(StoreFailure failure) implements StoreResult<T> {}

    static <T> StoreResult<T> of(T value) {
        return new Success<>(value);
    }

    static <T> StoreResult<T> failed(StoreFailure.Kind kind, String message) {
        return new Failed<>(new StoreFailure(kind, message));
    }

    /// The failure of a read of an object that does not exist.
    static <T> StoreResult<T> notFound(String key) {
        return failed(StoreFailure.Kind.NOT_FOUND, "there is no object " + key);
    }

    /// The failure of a read beyond the end of an object.
    static <T> StoreResult<T> endsBefore(String key, long endBytes) {
        return failed(StoreFailure.Kind.INVALID, "the object " + key + " has fewer than " + endBytes + " bytes");
    }

    /// The failure of a read of a whole object that is too large.
    static <T> StoreResult<T> largerThan(String key, int maxBytes) {
        return failed(StoreFailure.Kind.INVALID, "the object " + key + " has more than " + maxBytes + " bytes");
    }

    /// Continues with the value of a success; a failure stays.
    default <U> StoreResult<U> flatMap(Function<T, StoreResult<U>> next) {
        return switch (this) {
            case Success<T>(var value) -> next.apply(value);
            case Failed<T>(var failure) -> new Failed<>(failure);
        };
    }

    default <U> StoreResult<U> map(Function<T, U> function) {
        return flatMap(value -> of(function.apply(value)));
    }

    /// Starts `next` when `first` has succeeded.
    static <T, U> Promise<StoreResult<U>> then(
            Promise<StoreResult<T>> first, Function<T, Promise<StoreResult<U>>> next) {
        return first.flatMap(result -> switch (result) {
            case Success<T>(var value) -> next.apply(value);
            case Failed<T>(var failure) -> Promise.<StoreResult<U>>completed(new Failed<>(failure));
        });
    }
}
