/// # replica: the partition replicas of this node
///
/// Applies Kafka's replication rules to the logs of this node: who may append, what is committed, which requests
/// wait for that.
///
/// - **Responsible for** leading and following partitions, the high watermark, the ISR, retention, compaction and
///   verification schedules.
/// - **Not responsible for** requests, connections, consumer groups, the metadata quorum, the format of log files.
/// - **Used by** `request`, `queue` and `broker` (data), and `node` (metadata images, start, stop).
/// - **Thread** a shard and its partitions belong to one event loop; only [Shards] may be used from any thread.
///
/// Read [Partition] first, then [Shard]. This package has the classes that share the state of a partition or of a
/// shard, which is not public:
///
/// - One partition: [Partition], [PartitionAppender], [PartitionTransactions], [PartitionReader],
///   [PartitionMaintenance], [PartitionMetrics], [CommitProgress], [RecordDeletions], [ConsumedRecords]
/// - Features that take part in appends: [PartitionExtension], which `replica.view` and `queue.delay` implement
/// - Leading and following: [ReplicaRole], [IsrUpdater], [FollowerState], [TruncationGuard], [CorruptReplicas]
/// - Copying compacted logs: [PurgeCheck], [PurgeHolds]
/// - The partitions of one event loop: [Shard], [Shards], [PerShard], [ShardReplication], [LocalPartitions]
/// - The life of a replica: [ReplicaState], [PartitionLifecycle], [PartitionSlot], [Removal],
///   [MovedReplicaDeletion], [DirectoryMoves]
/// - Partitions without traffic: [Replica], [DormantReplica], [Dormancy], [PartitionUsage], [WakeSchedule],
///   [WakeQueue], [LogSearch], [LeaderNotices], [NoticeHandler]
///
/// What has a job and a state of its own is a package:
///
/// | Package | Job |
/// |---|---|
/// | `append`, `read` | the options and results of appends and reads |
/// | `validation` | checks batches before they are appended |
/// | `waiting` | the high watermark, and the requests that wait for it |
/// | `leader` | the progress of followers, and decisions about the ISR |
/// | `fetch` | the connections over which followers get records |
/// | `maintenance` | schedules compaction and verification |
/// | `config`, `context` | the settings of a topic; what the shards of a node share |
/// | `view` | reads a partition through a filter |
/// | `host` | runs state machines on partitions |
///
/// ## Going dormant and waking
///
/// `ReplicaState` has the states of a replica and all their transitions; `PartitionLifecycle` does the file work.
///
/// 1. A new partition starts as a `DormantReplica` without files. After a restart, so does a log whose files still
///    match its `LogSummary` (`DormantLogs`). Both kinds of `Replica` answer offsets, sizes and fetches at the
///    end.
/// 2. `Shard.find` opens the log for any other request, and `LeaderNotices` tells the followers to fetch.
/// 3. When the leader is idle, and everything is committed and flushed, `Dormancy` closes its log. Followers with
///    the same log do so after its next notice. The same notice lets a follower return to the ISR.
/// 4. `WakeSchedule` keeps the deadlines of retention, compaction and tiering (docs/decisions/0079).
///
/// ## Purged tombstones
///
/// Each replica compacts on its own, and records up to where it has removed expired tombstones and markers
/// (`PurgePoint`). A follower whose log ends before the leader's purge point starts anew (`PurgeCheck`,
/// docs/decisions/0039).
@NullMarked
package io.millrace.replica;

import org.jspecify.annotations.NullMarked;
