/// # logdir: shared files and group commit of a log directory
///
/// Everything that the partitions of one log directory (an entry of Kafka's `log.dirs`) share: file names,
/// offset checkpoints, and the group commit that makes appends durable through a write-ahead log.
///
/// - **Responsible for** names of partitions and files, recovery points, durable offsets, syncs, frames of the
///   write-ahead log.
/// - **Not responsible for** the format of record batches, nor for reading, truncating or recovering single
///   logs.
/// - **Used by** `log`. Modules in higher layers use its value types only.
/// - **Thread** event loops submit appends, and start small commits; the threads of the log directory do the rest.
///   Each type says which thread may use it.
///
/// Types by topic:
///
/// - Group commit: [GroupCommit], [GroupCommitConfig], [LogCommitState], [CommitDelay], [CommitPriority],
///   [Durability], [CommitScheduler], [CommitSpacing], [CommitWriter], [WalLock].
/// - Write-ahead log: [WriteAheadLog], [WalFrame], [WalEntry], [WalSalt], [WalReclaimer]; for recovery [WalReplay],
///   [WalReader], [WalPartitionState].
/// - Files: [PartitionName], [LogFileNames], [PartitionMetadataFile], [OffsetCheckpoints],
///   [SegmentSync], [WriteBack].
/// - Dormant logs: [LogSummary], [DormantCheckpoint], [JournalFile], [BatchedSyncs].
/// - Context: [LogDirContext], [PartitionDir], [LogDirMetrics].
///
/// Read [GroupCommit] first, then [WriteAheadLog] and [WalReplay]; docs/decisions/0014 has the reasons.
@NullMarked
package io.millrace.logdir;

import org.jspecify.annotations.NullMarked;
