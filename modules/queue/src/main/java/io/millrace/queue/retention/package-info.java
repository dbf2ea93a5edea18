/// # queue.retention: deletion of consumed records
///
/// Implements `retention.consumers`. The leader of a partition asks the group coordinators how far the groups
/// are, and deletes what the slowest has consumed.
///
/// - **Leaders** [ConsumerRetention] does that every few seconds, for the partitions of a [ConsumedTopic].
///   [HeldRecordGauges] exports which group keeps how many records.
/// - **Coordinators** [GroupPositionsHandler] answers the [GroupPositionsOperation].
///
/// The deletion itself is in [io.millrace.replica.ConsumedRecords].
@NullMarked
package io.millrace.queue.retention;

import org.jspecify.annotations.NullMarked;
