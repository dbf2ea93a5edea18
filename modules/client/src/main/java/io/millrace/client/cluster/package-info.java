/// Asks for the state of nodes, moves and the quorum, finds what is wrong with a cluster, and plans changes of
/// nodes, leaders and the feature level.
///
/// Calls block. Read [ClusterState] first, then [ClusterProblem] and [NodeChanges].
@NullMarked
package io.millrace.client.cluster;

import org.jspecify.annotations.NullMarked;
