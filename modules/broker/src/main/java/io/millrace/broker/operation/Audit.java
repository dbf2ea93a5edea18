package io.millrace.broker.operation;

import java.util.List;
import java.util.function.Function;

/// What the audit log says about a private operation.
///
/// @param <Q> what the sender asks for
public sealed interface Audit<Q> {

    /// @param names what a request changes, without values that could be secrets; empty if that request changes
    ///              nothing
    record Changes<Q>(Function<Q, List<String>> names) implements Audit<Q> {}

    record NotAudited<Q>() implements Audit<Q> {}

    /// A client's request leaves a line with these names, also if it is refused.
    static <Q> Audit<Q> changes(Function<Q, List<String>> names) {
        return new Changes<>(names);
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
