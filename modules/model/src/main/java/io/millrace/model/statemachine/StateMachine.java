package io.millrace.model.statemachine;

/// The logic of a coordinator or of the controller as a deterministic, replicated state machine.
///
/// **`decide` never changes state; `apply` never decides.** Both are deterministic: the same state and arguments
/// give the same result on every machine, also during replay. So an implementation has no thread, clock, file,
/// socket or randomness.
///
/// @param <C> command: a request
/// @param <R> record: what the log contains; only records change state
/// @param <A> response to a command
public interface StateMachine<C, R, A> {

    /// Which records and effects follow from `command`, given the records applied so far.
    ///
    /// @param nowMs wall-clock milliseconds of the host
    Decision<C, R, A> decide(C command, long nowMs);

    /// Applies `record` to the state. Called in log order, also during replay.
    void apply(R record);
}
