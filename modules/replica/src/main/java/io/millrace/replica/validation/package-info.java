/// # replica.validation: checking a batch before it is appended
///
/// A batch is checked against the format, the settings and the schemas of its topic. It may also be recompressed,
/// or get the time of its arrival.
///
/// - **Responsible for** the content of batches, and their order while other threads check them.
/// - **Not responsible for** sequence numbers, transactions and leadership, which depend on the state of the
///   partition.
/// - **Used by** `PartitionAppender`; features take part as a `PartitionExtension`.
/// - **Thread** the partition's loop checks small batches, and file threads check the others.
///
/// Read [BatchValidator] first, then [ValidationQueue].
@NullMarked
package io.millrace.replica.validation;

import org.jspecify.annotations.NullMarked;
