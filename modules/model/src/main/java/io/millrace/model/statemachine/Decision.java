package io.millrace.model.statemachine;

import java.util.ArrayList;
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

    /// This decision, followed by others that do not depend on it.
    public Decision<C, R, A> and(List<Decision<C, R, A>> others) {
        var all = new Decision<>(new ArrayList<>(records), new ArrayList<>(effects));
        for (var other : others) {
            all.records.addAll(other.records);
            all.effects.addAll(other.effects);
        }
        return all;
    }

    /// Changes nothing, and responds to the command with this token.
    public static <C, R, A> Decision<C, R, A> reply(long token, A response) {
        return new Decision<>(List.of(), List.of(new Effect.Reply<>(token, response)));
    }
}
