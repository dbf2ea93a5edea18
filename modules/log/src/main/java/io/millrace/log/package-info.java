/// # log: the log of one partition
///
/// Stores the record batches of one partition in segment files, in Apache Kafka's formats. Reads return
/// positions in those files ([LogSlice]), so that the bytes can be sent to a socket without being copied.
///
/// - **Responsible for** files, offsets, indexes, checksums, recovery after a crash, the state of idempotent
///   producers, retention, compaction.
/// - **Not responsible for** requests, brokers, leaders, groups, or why a leader epoch changes.
/// - **Used by** `replica`. Besides, `node` opens each [LogDirectory], and `broker` runs lookups and sends slices.
/// - **Thread** a [Log] and its components belong to one event loop. A [LogDirectory] may be called from any
///   thread; its own threads sync, recover and delete files. A [LogSlice], a [ColdLookup] and a [TimeLookup]
///   may be passed to other threads.
///
/// Read [Log] first, with its invariants, then [LogTail] and [Segment]. [LogDirectory] is the entry point.
///
/// **Log directory**
/// - [LogDirectories], [LogDirectoriesStart], [OpenLogDirectories]: the log directories of a node
/// - [DirectoryAssignments], [DirectoryLocations]: which partition is in which, and where they are
/// - [PartitionCopies], [RelocatedPartitions]: which copy of a partition is valid, and moves between directories
/// - [LogDirectory]: opens, deletes and closes the logs of one log directory
/// - [LogOpener], [LogOpenResult], [LogRegistry], [LogDeletion], [LogDirShutdown], [StoredPartition]: its parts
/// - [LogDirDependencies], [LogDirLimits]: what it is given
/// - [LockedLogDir], [ForeignLogDirException], [MetaProperties], [NodeIdentity]: lock, and the node and cluster it
///   belongs to
/// - [RebootDetector]: whether unsynced data may have been lost since the last run
///
/// **One log**
/// - [Log], [LogComponents], [LogConfig], [LogLifecycle]: the log, its data structures, settings and state
/// - [LogTail], [WriteBuffer]: appending and committing
/// - [LogStart], [LogRetention], [RetentionPolicy], [AppendTimes]: start offset, and deleting old segments
/// - [LogTruncation], [SegmentTruncation], [SegmentReindex]: truncating the end
/// - [IoTask]: work that may fail with an I/O error
/// - [BackgroundSteps]: compacts or verifies one log of a directory at a time
/// - [FlushScheduler], [BackgroundSync], [DerivedState]: flushing in the background, and the recovery point
/// - [EpochHistory], [EpochEnd]: leader epochs
///
/// **Segments**
/// - [Segments], [Segment], [SegmentFileSet], [LogRoller]: the segments and their files
/// - [SparseIndex], [OffsetIndex], [TimeIndex], [RecentBatches], [BatchPosition]: where batches lie
/// - [ClosedSegment], [SegmentView]: snapshots of a segment for other threads
/// - [BatchCursor], [ResumableBatchCursor], [BatchHeaderReplay]: iterating over batches
/// - [DeferredFileDeletion]: deleting files that may still be read
///
/// **Reading**
/// - [LogReader], [LogReadResult], [LogSlice]: reads on the log's loop
/// - [ColdLookup], [SegmentSearch], [PrefetchedRange]: reads past the page cache, prepared on a file thread
/// - [TimeLookup], [BatchTimeLookup]: offsets by timestamp, and timestamps by offset
///
/// **Producers and transactions**
/// - [ProducerStateTable], [ProducerState], [ProducerView]: detecting retried batches
/// - [ProducerSnapshots], [ProducerSnapshot]: their snapshot files
/// - [UnstableTransactions]: the last stable offset
/// - [TransactionIndex], [TransactionIndexFile], [TransactionIndexWriter], [AbortedTransaction],
///   [AbortedTransactionLookup]: aborted transactions
///
/// **Recovery**
/// - [LogRecovery], [RecoveredLog], [SwapRecovery]: opening a log, also after a crash
/// - [EpochRecovery], [TransactionRecovery], [LeftoverFiles]: its steps
///
/// **Compaction**
/// - [LogCleaner], [CleanerMetrics], [CleanerThrottle]: runs compactions, one at a time
/// - [CompactionConfig], [CompactionBacklog]: when a log is due
/// - [Cleaner], [CleaningPlan], [CleaningResult]: one compaction
/// - [CleaningRules], [OffsetMapBuilder], [OffsetMap], [MarkerLookahead]: which records are kept
/// - [SegmentRewriter], [CleanedSegment], [CleanedTransactionIndex]: writing the compacted segments
/// - [CleanableLog], [SegmentReplacement]: putting them into the log
///
/// **Corruption**
/// - [LogScrubber], [SegmentScrub], [ScrubStep], [ScrubProgress], [ScrubberMetrics]: verifying old segments
/// - [IntegrityScan], [ValidBatchSearch], [CorruptSegmentException]: finding corrupt batches
/// - [Quarantine], [QuarantineFiles]: offsets that cannot be read, and what is left of their bytes
/// - [OnlineSegmentRepair], [OfflineSegmentRepair], [RepairableLog]: removing corrupt batches from a segment
@NullMarked
package io.millrace.log;

import org.jspecify.annotations.NullMarked;
