/// # queue.delivery: records for the members of share groups
///
/// ShareFetch ([ShareFetchHandler]) and ShareAcknowledge ([ShareAcknowledgeHandler]), with their sessions.
///
/// [PartitionDelivery] delivers one partition to one group, on the event loop of the partition. It applies the
/// rules of [io.millrace.coordinator.delivery] and stores what they change. [PartitionDeliveries] has those of one
/// event loop. A group may consume a view: then [VisibleRecords] selects what it gets of the partition. A request runs
/// on the loop of its connection, and goes to the loops of its partitions
/// ([WaitingShareFetch], [ShareAcknowledgements]).
///
/// [Lookahead] reads the backlog for keys and priorities. [BacklogCount] and [StallMonitor] tell operators what
/// waits, and why. [SplitWait] keeps keys in order when a topic grows.
@NullMarked
package io.millrace.queue.delivery;

import org.jspecify.annotations.NullMarked;
