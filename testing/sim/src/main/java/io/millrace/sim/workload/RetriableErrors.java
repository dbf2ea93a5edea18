package io.millrace.sim.workload;

import io.millrace.sim.InvariantViolation;
import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// The errors after which a client retries a request. Kafka's clients would fail or retry forever after any
/// other error, so that violates P3.
public record RetriableErrors(Set<Errors> codes) {

    public static RetriableErrors of(Errors... codes) {
        return new RetriableErrors(Set.of(codes));
    }

    /// Adds other errors.
    public RetriableErrors plus(Set<Errors> others) {
        var all = EnumSet.copyOf(codes);
        all.addAll(others);
        return new RetriableErrors(all);
    }

    /// Whether the client must retry. False when there is no error.
    ///
    /// @param caller the client, for the message
    public boolean mustRetry(Errors code, Object caller) {
        if (code == Errors.NONE) return false;
        if (codes.contains(code)) return true;
        throw new InvariantViolation("P3", "%s got the error %s".formatted(caller, code));
    }
}
