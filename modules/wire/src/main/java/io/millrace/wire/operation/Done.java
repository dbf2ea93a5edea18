package io.millrace.wire.operation;

import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// The answer of an operation that only succeeds or is refused.
public record Done() {

    /// Empty unless the code of a response means success.
    public static Optional<Done> unlessError(short errorCode) {
        return errorCode == Errors.NONE.code() ? Optional.of(new Done()) : Optional.empty();
    }
}
