package io.millrace.broker.operation;

import java.util.List;
import java.util.Optional;

/// What a request for a private operation changes, as its line in the audit log says it.
///
/// @param action the operation's own name in the style of Kafka's APIs, such as `DeleteLink`
/// @param names  of the objects, such as `link east`; not empty, and without values that could be secrets
public record Change(String action, List<String> names) {

    public Change {
        if (names.isEmpty()) throw new IllegalArgumentException(action + " names no object");
    }

    /// Empty if there are no objects, so that nothing changes.
    public static Optional<Change> of(String action, List<String> names) {
        return names.isEmpty() ? Optional.empty() : Optional.of(new Change(action, names));
    }

    /// The same with the names as arguments.
    public static Optional<Change> of(String action, String... names) {
        return of(action, List.of(names));
    }
}
