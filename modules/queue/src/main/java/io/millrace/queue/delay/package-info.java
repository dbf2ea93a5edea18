/// # queue.delay: records that are delivered later
///
/// The leader of a topic's partition takes delayed records out of the batches of producers, and stores them in
/// `__delayed_records`. The leader there writes them to the topic when they are due. See decision 0035.
///
/// - **Responsible for** storing, reading, delivering and deleting delayed records.
/// - **Not responsible for** which records are delayed (`replica`), and when which of them are delivered
///   (`coordinator`).
/// - **Used by** `node`, which creates [DelayRuntime].
/// - **Thread** a [DelayQueue] belongs to the loop of its partition.
///
/// Read [DelayQueue] first. [DelayQueues] starts and ends them.
@NullMarked
package io.millrace.queue.delay;

import org.jspecify.annotations.NullMarked;
