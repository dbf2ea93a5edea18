package io.millrace.sim.client;

import java.util.function.Function;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// How a request has ended, after its retries.
///
/// @param error `REQUEST_TIMED_OUT` if the last attempt had no response
/// @param found null without a response
public record Outcome<T>(Errors error, @Nullable T found) {

    public boolean isOk() {
        return error == Errors.NONE;
    }

    /// Whether a later attempt may succeed. This attempt may have had an effect.
    public boolean isRetriable() {
        return error.exception() instanceof RetriableException || error == Errors.CONCURRENT_TRANSACTIONS;
    }

    /// @throws IllegalStateException if the request has failed
    public T value() {
        if (!isOk() || found == null) throw new IllegalStateException("the request has failed: " + this);
        return found;
    }

    public <U> Outcome<U> map(Function<T, U> function) {
        return new Outcome<>(error, found == null ? null : function.apply(found));
    }
}
