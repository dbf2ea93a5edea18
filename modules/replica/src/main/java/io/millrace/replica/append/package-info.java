/// # replica.append: the options and results of an append
///
/// - **Responsible for** the values that pass between a produce request and a partition, and the order in which a
///   producer has to send refused batches again.
/// - **Not responsible for** checking records (`replica.validation`), or writing them (`PartitionAppender`).
/// - **Used by** `replica`, and every module that appends records or ends transactions.
/// - **Thread** the values are immutable; [LowestSequences] belongs to the partition's loop.
///
/// Read [AppendOptions] first, then [AppendResult].
@NullMarked
package io.millrace.replica.append;

import org.jspecify.annotations.NullMarked;
