/// # queue.delay: records that are delivered later
///
/// The leader of a topic's partition takes delayed records out of the batches of producers, and stores them in
/// `__delayed_records`. The leader there writes them to the topic when they are due. See decision 0035.
///
/// - **Responsible for** selecting, storing, reading, delivering and deleting delayed records.
/// - **Not responsible for** when which of them are delivered (`coordinator`).
/// - **Used by** `node`, which creates [DelayRuntime]; `broker` passes the batches of other nodes to
///   [DelayedAppends].
/// - **Thread** [DelayedAppends] and [DelayQueue] belong to the loop of their partition.
///
/// Read [DelayedAppends] first, then [DelayQueue]. [DelayQueues] starts and ends the queues.
/// [DelayedQueries] counts, lists and purges the records that wait. [LargeBatchTurns] limits the memory for
/// large records.
@NullMarked
package io.millrace.queue.delay;

import org.jspecify.annotations.NullMarked;
