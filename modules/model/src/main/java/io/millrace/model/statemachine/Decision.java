package io.millrace.model.statemachine;

import java.util.List;

/// What [StateMachine#decide] returns: the records to commit, and the effects to execute once they are applied.
///
/// [Ephemeral] records are applied, but not written to the log.
///
/// @param <C> command
/// @param <R> record
/// @param <A> response
public record Decision<C, R, A>(List<R> records, List<Effect<C, A>> effects) {

    public static <C, R, A> Decision<C, R, A> empty() {
        return new Decision<>(List.of(), List.of());
    }
}
