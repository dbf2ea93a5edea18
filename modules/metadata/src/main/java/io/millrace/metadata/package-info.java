/// # metadata: the cluster metadata and the controller's decisions
///
/// [io.millrace.metadata.image.ClusterImage] is the cluster metadata at one moment: nodes, topics and partitions,
/// configs, quotas, credentials, ACLs, delegation tokens, producer ids, feature levels. A
/// [io.millrace.metadata.image.MetadataRecord] is one change to it.
/// [io.millrace.metadata.controller.Controller] decides which records follow from a command.
/// [io.millrace.metadata.balance.BalancePlanner] finds the replicas that should be on other nodes.
/// [io.millrace.metadata.health.DemotionPlanner] finds the nodes that hold up the others.
/// [io.millrace.metadata.placement.TargetSelection] chooses the nodes of new replicas.
/// [io.millrace.metadata.tolerance.FaultTolerance] finds the nodes and racks that the cluster cannot lose.
/// [io.millrace.metadata.rights.EffectiveRights] says what a client may do, also with copies of records.
///
/// - **Responsible for** the controller's commands, their validation and their effects, and the encoding of
///   records.
/// - **Not responsible for** replicating and storing records, time, threads.
/// - **Used by** `quorum`, which replicates the records with Raft; `replica`, `broker` and `http` read images.
/// - **Thread** everything is immutable or a pure function; images can be read from any thread.
///
/// Read [io.millrace.metadata.image.ClusterImage] first, then [io.millrace.metadata.image.MetadataRecord],
/// [io.millrace.metadata.command.ControllerCommand], [io.millrace.metadata.controller.Controller].
/// `LeaderAndIsrRules` ensures that acknowledged records survive leader changes.
///
/// ## Rules of the controller
///
/// **Balancing.** `BalancePlanner` is a pure function too: from the image and the loads that nodes report to a
/// list of moves, the most urgent first. `ClusterBalancer` runs it on the controller and starts a few moves at a
/// time as reassignments. These are in the metadata, so the next controller continues where its predecessor
/// stopped.
///
/// **Leader election.** A leader advances the high watermark only while `min.insync.replicas` replicas are in
/// sync, and only to an offset that all of them have. So every replica in the ISR has all committed records. So
/// does a replica that leaves the ISR when too few remain: it stays *eligible* until there are enough again. Only
/// in-sync and eligible replicas are elected. If a partition is created while too few nodes are up, all its other
/// replicas start as eligible, since nothing can be committed yet. Leaders and the controller compute the minimum
/// with the same function from the same image (`MinInSyncReplicas`).
///
/// **Restarted replicas.** A disk may return in an earlier state, so an eligible replica is *unverified* after a
/// restart (`Verification`). If no other replica can lead, `LeaderlessPartitions` asks the nodes for their logs,
/// and `ReplicaComparison` chooses. Restarted voters wait for each other too (`FirstElection`). If a leader lacks
/// committed records all the same, its followers keep them (`TruncationGuard`, docs/decisions/0066).
///
/// **Forks.** Each full outage, restore and recovery is a `Fork` in the metadata, which skips leader epochs and
/// producer ids. `History` says whether an image is an ancestor, and whether something may be lost. From that,
/// `StartPlan` decides what a node reports and sets aside before it opens a log (docs/decisions/0090).
///
/// **New partitions with one replica.** The controller may place such a partition on a node that has just lost its
/// disk, since it learns of that only later. So the leader confirms such a partition before it acknowledges or
/// shows anything (`PartitionState.isUnconfirmed`). If the node is fenced before that, the partition starts over
/// on another node (`UnconfirmedPartitions`). If no other node is active at that moment, it waits for its node
/// like any other partition.
///
/// **Reassignment.** When a partition moves, its state has the old and the new replicas, and which of them leave
/// (`ReplicaMove`, KIP-455). The new replicas fetch from the leader like any replica that is behind. The
/// controller removes the old replicas in the same record that brings the last new replica into the ISR, and only
/// if that leaves enough replicas in sync (`ReassignmentRules`). So any controller can continue a reassignment,
/// and there is no other state of it. A node deletes its files of the partition when the quorum has confirmed that
/// it is not a replica any more (`MovedReplicaDeletion`). If only the leader is in sync then, it verifies its log
/// first (`LeaderLogCheck`).
@NullMarked
package io.millrace.metadata;

import org.jspecify.annotations.NullMarked;
