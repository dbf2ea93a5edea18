/// # queue.sharestate: the stored state of share groups, on every node
///
/// [ShareStateStore] reads and writes the state of a share group in a partition, at its coordinator on any node.
///
/// - **Coordinator** [ShareCoordinator] hosts the state machines, [ShareRecordCodec] writes their records as Kafka
///   does, [ShareLogPruner] deletes old ones, [ShareStateHandlers] has Kafka's APIs.
/// - **Clients** [RemoteShareStateStore] sends the requests with a [ShareStateClient] for each event loop;
///   [ShareStateWrites] combines writes.
/// - **Dead letters** [DeadLetters] copies records that could not be processed to another topic.
///   [DeadLetterTopics] notes their sources in the metadata first; [DeadLetterScans] finds those of earlier
///   releases.
///
/// Read [ShareStateStore] first. The rules are in `io.millrace.coordinator.sharestate`, not here.
@NullMarked
package io.millrace.queue.sharestate;

import org.jspecify.annotations.NullMarked;
