package io.millrace.model.statemachine;

/// An action that a [StateMachine] requests from its host, such as sending a response or setting a timer.
///
/// @param <C> command
/// @param <A> response
public sealed interface Effect<C, A> {

    /// Send the response to the command with this `token`. Held back until every record decided so far is
    /// committed.
    record Reply<C, A>(long token, A response) implements Effect<C, A> {}

    /// Submit `command` after `delayMs`, unless the timer `key` is set again or cancelled before.
    record SetTimer<C, A>(String key, long delayMs, C command) implements Effect<C, A> {}

    /// Cancel the timer `key`, if there is one.
    record CancelTimer<C, A>(String key) implements Effect<C, A> {}

    /// Execute a background task once every record decided so far is committed. The task is lost when its host
    /// fails, so the state machine must be able to request it again on the next leader.
    record RunTask<C, A>(BackgroundTask<C> task) implements Effect<C, A> {}
}
