/// # sim.workload: the Kafka clients of a simulated cluster, and their checks
///
/// Clients produce, consume, run transactions and administer topics while [io.millrace.sim.cluster.Nemesis]
/// injects faults. Each checks the responses it gets, and a [TopicHistory] checks what all clients of a topic
/// saw together.
///
/// - **Responsible for** client behaviour, and the guarantees that clients can observe.
/// - **Not responsible for** nodes, faults and the network: see [io.millrace.sim.cluster] and
///   [io.millrace.sim.host].
/// - **Used by** `sim.cluster`.
/// - **Thread** one for the whole simulation.
///
/// Types by topic:
///
/// - Framework: [Workload], [WorkloadContext], [TopicWorkload], [PeriodicWorkload].
/// - Client: [SimKafkaClient], [KafkaClientConnection], [ClientMetadata], [CoordinatorLocator],
///   [RetriableErrors], [LateRequests].
/// - Produce: [ProduceWorkload], [NonIdempotentProduceWorkload], [PartitionProducer], [RecordWriter],
///   [SimProducerId].
/// - Consume: [ConsumeWorkload], [PartitionCursor], [LeaderEpochCheck], [ReadCommittedFilter].
/// - Topics: [TopicAdmin], [TopicSpec], [AlterTopicWorkload], [TopicConfigWorkload], [DeleteRecordsWorkload],
///   [ReassignmentWorkload].
/// - Checks: [TopicHistory], [LeadershipView], [RetentionModel], [TopicConfigModel], [Register].
///
/// The packages `group`, `share`, `txn` and `expiry` have the clients of these features, and `mix` chooses the
/// workloads of a run. Read [Workload] first, then [TopicHistory].
@NullMarked
package io.millrace.sim.workload;

import org.jspecify.annotations.NullMarked;
