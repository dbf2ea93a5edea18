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
/// - Framework: [Workload], [Workloads], [WorkloadContext], [TopicWorkload], [PeriodicWorkload].
/// - Client: [SimKafkaClient], [KafkaClientConnection], [ClientMetadata], [CoordinatorLocator],
///   [RetriableErrors], [LateRequests].
/// - Produce: [ProduceWorkload], [NonIdempotentProduceWorkload], [PartitionProducer], [RecordWriter],
///   [SimProducerId].
/// - Consume: [ConsumeWorkload], [PartitionCursor], [LeaderEpochCheck], [ReadCommittedFilter].
/// - Groups: [ConsumerGroupWorkload], [SimGroupMember], [ClassicProtocolMember], [ClientSideAssignment],
///   [ConsumerProtocolMember], [MemberAssignment], [Subscription], [GroupPartitionReader].
/// - Share groups: [ShareTopicWorkload], [ShareGroupSpec], [ShareGroupAdmin], [ShareGroupWorkload], [SimShareMember],
///   [SimShareSession], [ShareFetchBuilder], [ShareAcknowledgement], [ShareExchange], [ShareDelivery].
/// - Transactions: [BankWorkload], [TransferClient], [TxnProducer], [SimTransaction], [TransactionPart],
///   [LateTxnMarker], [OpenTransactionsWorkload].
/// - Exactly-once copies: [CopyTopicWorkload], [TransactionalCopier], [TxnOffsetCommit].
/// - Expiry: [Timers], [ExpiryWorkload], [TableWriter], [IdleProducerWorkload], [IdleTransactionsWorkload],
///   [OffsetExpiryWorkload].
/// - Topics: [TopicAdmin], [TopicSpec], [AlterTopicWorkload], [TopicConfigWorkload], [DeleteRecordsWorkload],
///   [RecreateTopicWorkload], [ReassignmentWorkload].
/// - Checks: [TopicHistory], [GroupChecker], [ShareGroupChecker], [SharedRecord], [LeadershipView],
/// [TransactionalIdOwner], [CopyHistory], [RetentionModel],
///   [TopicConfigModel], [Register].
///
/// Read [Workloads] first.
@NullMarked
package io.millrace.sim.workload;

import org.jspecify.annotations.NullMarked;
