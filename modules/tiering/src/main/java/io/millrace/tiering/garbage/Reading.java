package io.millrace.tiering.garbage;

import io.millrace.model.Failure;
import io.millrace.model.Task;
import java.util.function.Predicate;

/// What a read has shown of a note or a manifest.
public sealed interface Reading<T> {

    record Present<T>(T value) implements Reading<T> {}

    /// It is confirmed that there is none.
    record Absent<T>() implements Reading<T> {}

    /// It may say anything.
    record Unreadable<T>(String problem) implements Reading<T> {}

    /// Whether there is a value that meets `condition`.
    default boolean has(Predicate<T> condition) {
        return this instanceof Present<T>(var value) && condition.test(value);
    }

    /// For a caller that cannot go on without the value: fails if it is unreadable.
    default Task<T> orElse(T ifAbsent) {
        return switch (this) {
            case Present<T>(var value) -> Task.of(value);
            case Absent<T> _ -> Task.of(ifAbsent);
            case Unreadable<T>(var problem) -> Task.failed(Failure.Kind.INVALID, problem);
        };
    }
}
