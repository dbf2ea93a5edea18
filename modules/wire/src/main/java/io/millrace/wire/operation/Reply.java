package io.millrace.wire.operation;

import org.apache.kafka.common.protocol.Errors;

/// What the handler of a [PrivateOperation] has to say: an answer or a refusal.
///
/// @param <A> the operation's answer
public sealed interface Reply<A> {

    record Answered<A>(A answer) implements Reply<A> {}

    /// @param reason for people; may be empty
    record Refused<A>(Errors code, String reason) implements Reply<A> {}

    static <A> Reply<A> of(A answer) {
        return new Answered<>(answer);
    }

    /// Responds without an answer and without an error, as a node does that does not know the operation.
    static <A> Reply<A> none() {
        return new Refused<>(Errors.NONE, "");
    }

    static <A> Reply<A> refused(Errors code, String reason) {
        return new Refused<>(code, reason);
    }
}
