package io.millrace.model;

import java.util.function.Function;

/// A value, or the [Failure] that has prevented it. A [Task] completes with a result.
public sealed interface Result<T> {

    record Success<T>(T value) implements Result<T> {}

    record Failed<T>(Failure failure) implements Result<T> {}

    static <T> Result<T> of(T value) {
        return new Success<>(value);
    }

    static <T> Result<T> failed(Failure.Kind kind, String message) {
        return new Failed<>(new Failure(kind, message));
    }

    /// A failure of the kind [Failure.Kind#UNAVAILABLE].
    static <T> Result<T> failed(String message) {
        return failed(Failure.Kind.UNAVAILABLE, message);
    }

    /// Continues with the value of a success; a failure stays.
    default <U> Result<U> flatMap(Function<T, Result<U>> next) {
        return switch (this) {
            case Success<T>(var value) -> next.apply(value);
            case Failed<T>(var failure) -> new Failed<>(failure);
        };
    }

    default <U> Result<U> map(Function<T, U> function) {
        return flatMap(value -> of(function.apply(value)));
    }

    default boolean hasFailed(Failure.Kind kind) {
        return this instanceof Failed<T>(var failure) && failure.kind() == kind;
    }

    /// The message of a failure; empty for a success.
    default String problem() {
        return this instanceof Failed<T>(var failure) ? failure.message() : "";
    }
}
