package io.millrace.broker.operation;

import org.apache.kafka.common.protocol.Errors;

/// What a [Permission] decides about a request.
public sealed interface Decision {

    Decision ALLOWED = new Allowed();
    Decision IGNORED = new Ignored();

    /// The operation's handler runs.
    record Allowed() implements Decision {}

    /// The node acts as if it did not know the operation: Kafka's handler answers the carrier.
    record Ignored() implements Decision {}

    /// The sender gets the operation's refusal.
    ///
    /// @param reason for people; may be empty
    record Refused(Errors code, String reason) implements Decision {}

    static Decision refusedUnless(boolean isAllowed, Errors code, String reason) {
        return isAllowed ? ALLOWED : new Refused(code, reason);
    }

    static Decision ignoredUnless(boolean isAllowed) {
        return isAllowed ? ALLOWED : IGNORED;
    }
}
