/// The indexes of a segment: by offset ([OffsetIndex]), by time ([TimeIndex]), of the last batches
/// ([RecentBatches]) and of aborted transactions ([TransactionIndex]).
///
/// All of them can be rebuilt from the records. They belong to the event loop of their log; other threads read
/// snapshots. Read [SparseIndex] first.
@NullMarked
package io.millrace.log.index;

import org.jspecify.annotations.NullMarked;
