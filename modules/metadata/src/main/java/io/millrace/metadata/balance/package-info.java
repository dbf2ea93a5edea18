/// # metadata.balance: which replicas to move, and why
///
/// [io.millrace.metadata.balance.BalancePlanner] compares where the replicas of a cluster are with where they
/// should be, and returns moves one after the other, the most urgent first:
///
/// 1. [io.millrace.metadata.balance.MissingCopies]: partitions with too few copies, or with copies on lost nodes.
/// 2. [io.millrace.metadata.balance.EmptiedNodes]: replicas on nodes that an operator empties.
/// 3. [io.millrace.metadata.balance.RackSpread]: copies of a partition that are in the same rack.
/// 4. [io.millrace.metadata.balance.EvenReplicas]: nodes with more replicas or data than others.
/// 5. [io.millrace.metadata.balance.EvenLeaders]: nodes that lead more partitions or traffic than others.
///
/// - **Responsible for** the plan: a pure function of the image, the loads and the lost nodes.
/// - **Not responsible for** when to plan, and for carrying the moves out.
/// - **Used by** `quorum`, which runs the planner on the controller.
/// - **Thread** a planner belongs to one thread; its moves are immutable.
///
/// Invariants: no move reduces the copies of a partition, and each rule only makes moves that no later rule
/// reverts. So planning ends when the loads do not change.
@NullMarked
package io.millrace.metadata.balance;

import org.jspecify.annotations.NullMarked;
