/// # queue.delivery: records for the members of share groups
///
/// [PartitionDelivery] delivers one partition to one group, on the event loop of the partition. It applies the
/// rules of [io.millrace.coordinator.delivery] and stores what they change. [PartitionDeliveries] has those of one
/// event loop. A group may consume a view: then [VisibleRecords] selects what it gets of the partition. The
/// requests of members are handled in `queue.api`.
///
/// [Lookahead] reads the backlog for keys and priorities. [BacklogCount] and [StallMonitor] tell operators what
/// waits, and why. [SplitWait] keeps keys in order when a topic grows.
@NullMarked
package io.millrace.queue.delivery;

import org.jspecify.annotations.NullMarked;
