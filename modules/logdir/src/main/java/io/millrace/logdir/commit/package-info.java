/// # logdir.commit: group commit and the write-ahead log
///
/// Makes the appends to all partitions of a log directory durable together. Small appends share a write-ahead log,
/// and large appends are synced in their own segments (docs/decisions/0014).
///
/// - **Responsible for** when a commit starts, the frames and files of the write-ahead log, and its replay after a
///   crash.
/// - **Not responsible for** the format of record batches, or recovering a single log.
/// - **Used by** `log`.
/// - **Thread** event loops submit appends, and start small commits; the threads of the log directory do the rest.
///   Each type says which thread may use it.
///
/// Read [GroupCommit] first, then [WriteAheadLog] and [WalReplay].
@NullMarked
package io.millrace.logdir.commit;

import org.jspecify.annotations.NullMarked;
