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
@NullMarked
package io.millrace.coordinator;

import org.jspecify.annotations.NullMarked;
