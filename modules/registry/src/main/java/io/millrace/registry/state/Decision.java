package io.millrace.registry.state;

import java.util.List;

/// What a request leads to.
public sealed interface Decision<T> {

    /// @param changes to append to the topic, in this order and all or none; empty if nothing changes
    /// @param result  for the response, once the changes are stored
    record Accepted<T>(List<RegistryRecord> changes, T result) implements Decision<T> {}

    /// @param message for people: what happened, and what to do
    record Refused<T>(RegistryError error, String message) implements Decision<T> {

        /// The same refusal of a decision with another result.
        <S> Refused<S> cast() {
            return new Refused<>(error, message);
        }
    }
}
