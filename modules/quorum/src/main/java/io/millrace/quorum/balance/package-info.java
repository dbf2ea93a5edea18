/// # quorum.balance: the controller's work that needs reports from nodes
///
/// The controller asks the nodes for the load, the size or the end of their replicas, and submits the commands
/// that follow from their reports.
///
/// - **Responsible for** when replicas are moved, elections that depend on disks and logs, and measuring disk
///   quotas.
/// - **Not responsible for** the plans and rules themselves (`metadata`).
/// - **Used by** `quorum`; `node` provides the reports of this node.
/// - **Thread** the quorum loop.
///
/// Read [ClusterBalancer] first, then [LoadQuery].
@NullMarked
package io.millrace.quorum.balance;

import org.jspecify.annotations.NullMarked;
