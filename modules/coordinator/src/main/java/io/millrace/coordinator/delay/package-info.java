/// # coordinator.delay: which records are delivered later, and when
///
/// The state of one partition of `__delayed_records`, as it follows from the log.
///
/// - [DelayLogEntry] is what the log contains, [DelayLogCodec] its format, and [EntrySequence] finds the entries
///   in it
/// - [DelaySchedule] knows which records wait, and decides what is read, delivered, moved and deleted
/// - [LogChunk] is a part of the log, [TargetPartition] a partition to which records are delivered
/// - [WaitingRecords] are in the log only, [LoadedRecords] in memory, and [DueBatches] on their way to the topics
/// - [CancellationSweep] finds the records that are cancelled, so that cancellations can be forgotten
///
/// What it is for:
///
/// - **Responsible for** the order of deliveries, duplicates, cancellations, the outcome of transactions, and the
///   limits on memory.
/// - **Not responsible for** reading and writing the log, or sending records: `queue.delay` does that.
@NullMarked
package io.millrace.coordinator.delay;

import org.jspecify.annotations.NullMarked;
