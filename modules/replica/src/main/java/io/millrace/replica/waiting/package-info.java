/// # replica.waiting: the requests that wait for a partition
///
/// Appends wait until their records are committed, and fetches wait for new records.
///
/// - **Responsible for** the high watermark, and completing or refusing the requests that wait for an offset.
/// - **Not responsible for** deciding when the high watermark advances (`CommitProgress`).
/// - **Used by** `replica`.
/// - **Thread** the partition's loop.
///
/// Read [HighWatermark] first, then [FetchWaiters].
@NullMarked
package io.millrace.replica.waiting;

import org.jspecify.annotations.NullMarked;
