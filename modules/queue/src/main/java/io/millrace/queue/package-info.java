/// # queue: what makes a topic a queue
///
/// The runtime of share groups, delayed records and deletion after consumption: state, timers and writers on the
/// event loops of partitions.
///
/// - **Responsible for** delivering records to share groups (`delivery`), storing how far the groups are and
///   copying dead letters (`sharestate`), writing delayed records when they are due (`delay`), and deleting what
///   all groups have consumed (`retention`).
/// - **Not responsible for** the decisions, which are state machines in `coordinator`, or for the members of groups.
/// - **Used by** `broker`, which registers the handlers; built by `node`.
/// - **Thread** the state for a partition belongs to the event loop of the partition.
///
/// Read [io.millrace.queue.delivery.PartitionDelivery] first.
@NullMarked
package io.millrace.queue;

import org.jspecify.annotations.NullMarked;
