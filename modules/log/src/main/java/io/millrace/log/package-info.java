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
/// - [LogErasure], [SegmentEraser]: removing deleted records from the segment at the start offset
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
///
/// ## Durability and recovery
///
/// Three offsets of a log matter:
///
/// | Offset | Meaning | Stored in |
/// |---|---|---|
/// | log end offset | written to the page cache | - |
/// | durable offset | on the disk; the high watermark never passes it | write-ahead log, `durable-offset-checkpoint` |
/// | recovery point | indexes, producer state and epochs are on the disk too | `recovery-point-offset-checkpoint` |
///
/// After a crash:
///
/// 1. `WalReplay` copies the bytes in the write-ahead log to their original positions in the segments, before any
///    log is opened. What cannot be written now, for example for lack of permission, is kept in a file until the
///    partition can be opened (`PostponedReplay`).
/// 2. `LogRecovery` opens each log that is not dormant. Below the recovery point it reads only segments whose
///    files differ from the `SegmentCheckpoint` (docs/decisions/0067). It reads batch headers up to the durable
///    offset, and whole batches after that.
/// 3. An invalid batch after the durable offset is a torn write: the log is truncated there. Before the durable
///    offset it is corruption: the bytes are quarantined, their offsets are never reused, and fetching them fails
///    with `CORRUPT_MESSAGE`.
///
/// Clients can connect while logs are being opened; a log that is requested is opened first.
///
/// **Corruption while running.** `ColdLookup` verifies the batches that it reads from the disk for consumers and
/// followers, and `CorruptionDetector` reacts when that fails. `LogScrubber` reads closed segments back from the
/// disk, and `OnlineSegmentRepair` quarantines what is damaged. If other nodes have the partition,
/// `CorruptReplicas` asks the controller to remove this replica from the ISR, truncates the log where the
/// corruption begins, and fetches the rest again.
///
/// **Age.** Retention does not use the wall clock. `UptimeClock` measures for how long the log directory has been
/// open over all runs (`observed-time-checkpoint`), and `AppendTimes` when each segment was appended to on that
/// clock (`append-time-checkpoint`). Coordinators continue the time in their own log with it (`CoordinatorClock`),
/// so committed offsets, transactional ids and open transactions do not expire by the wall clock either. Copied
/// records keep their age (`SegmentAges`).
///
/// **Several log directories.** Each `LogDirectory` has its own write-ahead log, checkpoints, threads and
/// failures. `LogDirectories` chooses one for a new partition. `DirectoryAssignments`, a file in the main
/// directory, records the choice before the partition directory is created. So a start without a directory knows
/// which replicas are gone, and asks the controller to remove them from the ISR before the node can be elected
/// (`LostReplicas`). The file also says where each disk was mounted, so the mount point of a missing disk is not
/// taken for a new disk. `DirectoryMoves` copies a partition to another directory while it is in use; the copy is
/// valid as soon as the file names its directory (`PartitionCopies`).
///
/// **Full disk.** `DiskSpace` keeps a reserve. Below it producers are refused, other nodes lead where they can,
/// and everything that the node itself writes continues. If the node has other disks with space, its heartbeats
/// say so, and the controller asks the nodes which partitions are on a full disk (`DiskAwareElections`).
///
/// **Failures that pass**, such as too many open files, are `TransientDiskException`s. Commits and background
/// syncs are repeated, and a log that could not be written is opened again.
///
/// Retention, compaction, scrubbing and recovery run in bounded steps. Compaction and scrubbing read snapshots of
/// closed segments on file threads; the loop swaps in the result if the segments are still the same.
///
/// ## What keeps appends and reads cheap
///
/// - A batch is a view of the connection's receive buffer. The leader writes base offset and leader epoch in
///   place, which the checksum does not cover, and appends the same bytes.
/// - The records in a batch are checked without creating objects or copying them (`RecordScanner`). Compressed
///   records go through a buffer that the event loop reuses.
/// - Appends of one iteration to a partition are written together, and so are the responses of one iteration to a
///   connection.
/// - Records are verified when they come from the disk, not again while they stay in the page cache
///   (docs/decisions/0037).
/// - Recent batches are found without reading an index. For a reader further behind, the next lookup starts before
///   it is needed.
/// - A closed segment keeps no index entries in memory, and a search by time skips it by its largest timestamp.
/// - Segment files are opened on demand, and the least recently used files are closed within a limit
///   (`OpenFileLimit`).
@NullMarked
package io.millrace.log;

import org.jspecify.annotations.NullMarked;
