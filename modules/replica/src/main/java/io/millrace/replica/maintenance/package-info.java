/// # replica.maintenance: the schedules of compaction and verification
///
/// - **Responsible for** choosing the next partition of a log directory that is compacted or verified.
/// - **Not responsible for** the work on a single log (`PartitionMaintenance`, and the module `log`).
/// - **Used by** `node`, which starts both schedulers for each log directory.
/// - **Thread** the loop of the first shard, which passes tasks to the other shards.
///
/// Read [CompactionScheduler] first, then [ScrubScheduler].
@NullMarked
package io.millrace.replica.maintenance;

import org.jspecify.annotations.NullMarked;
