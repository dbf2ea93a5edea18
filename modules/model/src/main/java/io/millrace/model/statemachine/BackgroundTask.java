package io.millrace.model.statemachine;

/// Describes work that a [StateMachine] cannot do itself because it takes long or needs other nodes, such as
/// writing transaction markers. It holds only data: the host executes it and submits the result as a command.
///
/// @param <C> command
public interface BackgroundTask<C> {}
