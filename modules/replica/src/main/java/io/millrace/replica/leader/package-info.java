/// # replica.leader: what the leader of a partition knows and asks the controller
///
/// - **Responsible for** the progress of followers, the decisions about the ISR, and the requests with which a
///   replica confirms or gives up its leadership.
/// - **Not responsible for** logs: these classes see only offsets and metadata.
/// - **Used by** `replica`.
/// - **Thread** the shard's loop.
///
/// Read [PartitionLeadership] first, then [LeaderState] and [ReplicaProgress].
@NullMarked
package io.millrace.replica.leader;

import org.jspecify.annotations.NullMarked;
