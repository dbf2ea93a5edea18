/// # sim.scenario: crash tests of logs and partitions on simulated hardware
///
/// Runs the product's storage and replication code on a simulated disk, clock and event loop, crashes it at
/// random points, and compares the result with a model. The seed determines the whole run.
///
/// - **Responsible for** the random operations and faults, and the models of what must survive them.
/// - **Not responsible for** whole nodes and Kafka clients: see [io.millrace.sim.cluster].
/// - **Used by** tests; `sim.cluster` uses [EventProbabilities].
/// - **Thread** one per scenario.
///
/// The scenarios, each with the types it uses:
///
/// - [CrashScenario] recovers a log directory: [CrashScenarioConfig], [LogOperations], [RandomBatches],
///   [ExpectedPartitions], [ExpectedLog], [ExpectedLogCheck], [BatchNode].
/// - [CompactionScenario] compacts a log with transactions: [KeyHistory], [RandomKeyedBatches],
///   [CompactedLogView], [CompactedLogCheck], [ReadCommittedView].
/// - [RetryScenario] resends batches to a partition: [SimProducer], [ExpectedBatches].
/// - [ReplicationScenario] replicates a partition on three nodes: [SimCluster], [SimReplicaNode],
///   [SimController], [SimNetwork], [SimLeaderEndpoint], [SimFetchSession], [SimClient], [CommittedRecords].
/// - [ProcessRestarts] restarts the process in the compaction and retry scenarios.
///
/// Read [CrashScenario] first.
@NullMarked
package io.millrace.sim.scenario;

import org.jspecify.annotations.NullMarked;
