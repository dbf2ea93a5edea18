/// # metadata.controller: the controller's logic
///
/// [Controller] decides which metadata records follow from a `ControllerCommand`, and the `ControllerResponse`. It
/// dispatches to one class per topic:
///
/// - Cluster and quorum: `ClusterRules`, [VoterSelection]
/// - Upgrades: `FeatureRules`
/// - Nodes: `NodeRules`, `NodeRemoval`
/// - Leaders and ISR: `LeaderAndIsrRules` (shared by the others), `LeaderEligibility`, `IsrChangeRules`,
///   [LeaderElections], `CorruptReplicaReset`, `LostReplicas`, with `PartitionDecisions` for their results
/// - Replicas: `ReassignmentRules`, `BalancingMoves`, `ReplicationFactorChange`
/// - Topics: `TopicCreation`, `TopicDeletion`, `PartitionCreation`, `ReplicaPlacement`,
///   `UnconfirmedPartitions`
/// - Access control: `ScramCredentialRules`, `DelegationTokenRules`, `AclRules`, `QuotaRules`
/// - Configs: `ConfigChanges`, `ConfigChangeEffects`, [ConfigSchema], [KafkaConfigSchema]
///
/// The commands and responses themselves are in `metadata.command`.
@NullMarked
package io.millrace.metadata.controller;

import org.jspecify.annotations.NullMarked;
