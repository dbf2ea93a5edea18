/// # coordinator: group, transaction and share coordinators
///
/// The logic of Kafka's coordinators, as deterministic state machines without I/O.
///
/// - **Responsible for** group members, generations, assignments and committed offsets; producer epochs, fencing
///   and the outcome of transactions; the stored state of share groups.
/// - **Not responsible for** threads, clocks, files, sockets, randomness: time and random ids are arguments.
/// - **Used by** `replica`, which hosts the state machines and writes their records to the log, and by `broker`,
///   which turns requests into commands.
///
/// Packages: `group` (group coordinator), `assign` (server-side assignors), `txn` (transaction coordinator),
/// `delivery` (which records the members of a share group get), `share` (the stored state of share groups), `delay`
/// (which records are delivered later, and when).
///
/// Read [io.millrace.coordinator.group.GroupStateMachine] first, or
/// [io.millrace.coordinator.txn.TxnStateMachine].
///
/// ## Coordinators
///
/// Group, transaction and share coordinators implement `StateMachine`:
///
/// - `decide(command, nowMs)` returns records and effects, and does not change state.
/// - `apply(record)` changes the state, and decides nothing.
///
/// Effects are what only the host can do: respond, set a timer, start a background task whose result returns as a
/// command. State that need not survive a restart, such as pending joins and heartbeats, changes through records
/// marked `Ephemeral`, which are applied but not written.
///
/// `StateMachineHost` runs a state machine on a partition, with records in Kafka's format. The records of a
/// decision are in one batch. Responses wait until the records they depend on are committed. There is no rollback:
/// after a failed write or the loss of leadership the host is discarded, and the next leader replays the log into
/// a new state machine.
///
/// Each partition's state machine gets an equal part of the heap (`CoordinatorMemory`), and refuses newcomers when
/// that is used up. The logs share a `ProducerBudget` (docs/decisions/0068).
///
/// The group coordinator knows for which topics a share group has state, and deletes that state with the group or
/// the topic (`ShareStateRules`). A record marks the topics first, so the next coordinator finishes what its
/// predecessor has begun.
@NullMarked
package io.millrace.coordinator;

import org.jspecify.annotations.NullMarked;
