package io.millrace.broker.operation;

import java.util.Optional;
import java.util.function.Function;

/// What the audit log says about a private operation.
///
/// @param <Q> what the sender asks for
public sealed interface Audit<Q> {

    /// @param change what a request changes; empty if that request changes nothing
    record Changes<Q>(Function<Q, Optional<Change>> change) implements Audit<Q> {}

    record NotAudited<Q>() implements Audit<Q> {}

    /// A client's request leaves a line with the action and the objects of its change, also if it is refused.
    static <Q> Audit<Q> changes(Function<Q, Optional<Change>> change) {
        return new Changes<>(change);
    }

    /// Not audited, because the operation only reads.
    static <Q> Audit<Q> changesNothing() {
        return new NotAudited<>();
    }

    /// Not audited, because the permission is [Permission#nodesOnly], and the log has only what clients do.
    static <Q> Audit<Q> betweenNodes() {
        return new NotAudited<>();
    }
}
