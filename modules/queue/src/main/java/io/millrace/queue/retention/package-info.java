/// # queue.retention: deletion of consumed records, and what queues keep
///
/// Implements `retention.consumers`. The leader of a partition asks the group coordinators how far the groups
/// are, and deletes what the slowest has consumed.
///
/// - **Leaders** [ConsumerRetention] does that every few seconds, for the partitions of a [ConsumedTopic].
///   [HeldRecordGauges] exports which group keeps how many records.
/// - **Coordinators** [GroupPositionsHandler] answers the [GroupPositionsOperation].
/// - **Queues** [JobRetention] reports how far they are, so that retention and compaction keep unfinished jobs.
///
/// The deletion itself is in [io.millrace.replica.ConsumedRecords], and its limit in
/// [io.millrace.replica.UnfinishedJobs].
@NullMarked
package io.millrace.queue.retention;

import org.jspecify.annotations.NullMarked;
