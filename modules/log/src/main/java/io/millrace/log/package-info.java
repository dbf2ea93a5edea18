/// # log: the log of one partition
///
/// Stores the record batches of one partition in segment files, in Apache Kafka's formats. Reads return
/// positions in those files (`LogSlice`), so that the bytes can be sent to a socket without being copied.
///
/// - **Responsible for** files, offsets, indexes, checksums, recovery after a crash, the state of idempotent
///   producers, retention, compaction.
/// - **Not responsible for** requests, brokers, leaders, groups, or why a leader epoch changes.
/// - **Used by** `replica`. Besides, `node` opens each `LogDirectory`, and request handlers read and send slices.
/// - **Thread** a [Log] and its components belong to one event loop.
///
/// Read [Log] first, with its invariants, then [LogTail]. The entry point is `directory.LogDirectory`.
///
/// - [Log], [LogComponents], [LogLifecycle], [Segments]: the log, its data structures and state
/// - [LogTail], [WriteBuffer], [LogRoller]: appending and committing
/// - [LogReader]: reads on the log's loop
/// - [LogStart], [LogRetention], [RetentionPolicy]: start offset, and deleting old segments
/// - [LogTruncation], [SegmentTruncation]: truncating the end
/// - [FlushScheduler], [BackgroundSync]: flushing in the background, and the recovery point
/// - [EpochHistory], [EpochEnd]: leader epochs
/// - [LogCleaner], [Cleaner], [BackgroundSteps]: running compactions, one at a time
/// - [SegmentAges]: how old records are, for logs that copy them
/// - [Purges]: up to where tombstones and transaction markers may be missing
/// - [CleanableLog], [RepairableLog], [SegmentReplacement]: putting rewritten segments into the log
/// - [TierableLog], [SegmentSpan]: what tiered storage needs to copy batches, and to let segments go
///
/// A log is made of the packages `config`, `index`, `segment`, `read`, `producer`, `compaction` and `quarantine`.
/// The packages `recovery`, `scrub` and `directory` work on logs.
@NullMarked
package io.millrace.log;

import org.jspecify.annotations.NullMarked;
