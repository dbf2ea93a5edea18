/// # metadata: the cluster metadata and the controller's decisions
///
/// [io.millrace.metadata.image.ClusterImage] is the cluster metadata at one moment: nodes, topics and partitions,
/// configs, quotas, credentials, ACLs, delegation tokens, producer ids, feature levels. A
/// [io.millrace.metadata.image.MetadataRecord] is one change to it.
/// [io.millrace.metadata.controller.Controller] decides which records follow from a command.
/// [io.millrace.metadata.balance.BalancePlanner] finds the replicas that should be on other nodes.
/// [io.millrace.metadata.health.DemotionPlanner] finds the nodes that hold up the others.
/// [io.millrace.metadata.placement.TargetSelection] chooses the nodes of new replicas.
/// [io.millrace.metadata.rights.EffectiveRights] says what a client may do, also with copies of records.
///
/// - **Responsible for** the controller's commands, their validation and their effects, and the encoding of
///   records.
/// - **Not responsible for** replicating and storing records, time, threads.
/// - **Used by** `quorum`, which replicates the records with Raft; `replica`, `broker` and `http` read images.
/// - **Thread** everything is immutable or a pure function; images can be read from any thread.
///
/// Read [io.millrace.metadata.image.ClusterImage] first, then [io.millrace.metadata.image.MetadataRecord],
/// [io.millrace.metadata.controller.ControllerCommand], [io.millrace.metadata.controller.Controller].
/// `LeaderAndIsrRules` ensures that acknowledged records survive leader changes.
@NullMarked
package io.millrace.metadata;

import org.jspecify.annotations.NullMarked;
