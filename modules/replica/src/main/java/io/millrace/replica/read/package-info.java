/// # replica.read: who reads a partition, and what a read returns
///
/// - **Responsible for** the values that pass between a reader and a partition, and noticing a reader that makes
///   no progress.
/// - **Not responsible for** finding the records (`PartitionReader`).
/// - **Used by** `replica`, and every module that reads records.
/// - **Thread** the partition's loop.
///
/// Read [ReadContext] first, then [ReadResult].
@NullMarked
package io.millrace.replica.read;

import org.jspecify.annotations.NullMarked;
