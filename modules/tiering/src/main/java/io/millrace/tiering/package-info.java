/// # tiering: records in an object store
///
/// Leaders upload their committed records, serve reads of what is no longer on their disks, and apply retention
/// and compaction in the store.
///
/// - **Responsible for** the formats of objects, uploads, downloads and their cache, retries, deleting objects.
/// - **Not responsible for** single requests (`store`), or when local segments go (`replica.PartitionTiers`).
/// - **Used by** `node`, which starts it, and by `broker`, which reports its state.
/// - **Thread** all about a partition belongs to its event loop; file threads read, write and verify bytes.
///
/// Read [TieringRuntime] first.
@NullMarked
package io.millrace.tiering;

import org.jspecify.annotations.NullMarked;
