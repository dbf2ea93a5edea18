/// # model.statemachine: the interface of deterministic state machines
///
/// A [StateMachine] decides which records follow from a command, and applies them. Its host commits the records
/// and executes the [Effect]s.
///
/// - **Responsible for** the interface only.
/// - **Used by** `coordinator`, which implements it, and `replica`, which runs it on a replicated log.
@NullMarked
package io.millrace.model.statemachine;

import org.jspecify.annotations.NullMarked;
