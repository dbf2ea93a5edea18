/// # replica.view: reading a partition through a filter
///
/// A view shows the records of a topic whose headers match its filter.
///
/// - **Responsible for** selecting the records of a view, and remembering what the leader has selected of the last
///   batches.
/// - **Not responsible for** which views exist (`metadata`), filters (`model`), requests and rights.
/// - **Used by** `request`, `queue` and `broker`, which read views; `node` adds the extension to all partitions.
/// - **Thread** the loop of the partition; a file thread looks at records that the leader does not remember.
///
/// Read [PartitionViews] first, then [FilteredRead].
@NullMarked
package io.millrace.replica.view;

import org.jspecify.annotations.NullMarked;
