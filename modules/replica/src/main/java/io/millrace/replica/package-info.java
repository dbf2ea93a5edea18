/// # replica: the partition replicas of this node
///
/// Applies Kafka's replication rules to the logs of this node: who may append, what is committed, which requests
/// wait for that. The package `host` runs state machines on partitions.
///
/// - **Responsible for** leading and following partitions, the high watermark, the ISR, retention, compaction and
///   verification schedules.
/// - **Not responsible for** requests, connections, consumer groups, the metadata quorum, the format of log files.
/// - **Used by** `request`, `queue` and `broker` (data), and `node` (metadata images, start, stop).
/// - **Thread** a shard and its partitions belong to one event loop; only [Shards] may be used from any thread.
///
/// Read [Partition] first, then [Shard]. The types by topic:
///
/// - One partition: [Partition], [PartitionAppender], [AppendOptions], [PartitionTransactions], [PartitionReader],
///   [PartitionMaintenance], [PartitionMetrics]
/// - Features that take part in appends: [PartitionExtension], which `replica.view` and `queue.delay` implement
/// - The partitions of one event loop: [Shard], [Shards], [PerShard], [LocalPartitions], [PartitionSlot],
///   [ReplicaState], [Removal],
///   [PartitionLifecycle], [ShardContext], [ShardReplication], [MovedReplicaDeletion], [DirectoryMoves]
/// - Partitions without traffic: [Replica], [DormantReplica], [Dormancy], [PartitionUsage], [WakeSchedule],
///   [LogSearch], [LeaderNotices], [NoticeHandler]
/// - Leading: [ReplicaRole], [PartitionLeadership], [LeaderState], [ReplicaProgress], [IsrUpdater]
/// - Following: [FollowerState], [ReplicaFetchers], [ReplicaFetcher], [PushReceiver],
///   [CatchUpThrottle], [FetchedBacklog],
///   [CorruptReplicas], [UnopenedReplicas]
/// - Committed records, and waiting requests: [CommitProgress], [HighWatermark], [OffsetWaiters], [FetchWaiters],
///   [RecordDeletions], [ConsumedRecords]
/// - Copying compacted logs: [PurgeCheck], [PurgeHolds]
/// - Background work: [CompactionScheduler], [ScrubScheduler]
@NullMarked
package io.millrace.replica;

import org.jspecify.annotations.NullMarked;
