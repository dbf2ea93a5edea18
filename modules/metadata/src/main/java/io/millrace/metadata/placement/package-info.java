/// # metadata.placement: which node gets a replica
///
/// [io.millrace.metadata.placement.TargetSelection] is the only rule for it. New partitions, missing copies, moves
/// between nodes and the replicas of removed nodes all use it.
///
/// - **Responsible for** the order in which nodes are preferred, and what an operator has decided about a node
///   ([io.millrace.metadata.placement.NodeSettings]).
/// - **Not responsible for** when replicas are placed or moved.
/// - **Used by** `metadata.controller` and `metadata.balance`; `quorum` and `request` read the settings.
/// - **Thread** everything is immutable or a pure function.
@NullMarked
package io.millrace.metadata.placement;

import org.jspecify.annotations.NullMarked;
