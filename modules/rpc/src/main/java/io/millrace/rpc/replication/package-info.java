/// # rpc.replication: the messages between a leader and its followers
///
/// A follower fetches with Kafka's Fetch API until it has caught up. Then the leader pushes records over a stream,
/// and the follower reports what is durable.
///
/// - **Responsible for** the formats of these messages, and the follower's end of both kinds of connections.
/// - **Not responsible for** when to fetch and what to do with the records (`replica.fetch`), or the leader's side
///   (`broker`).
/// - **Used by** `replica` and `broker`; `node` opens the connections.
/// - **Thread** an endpoint or a stream belongs to the event loop that it was opened for.
///
/// Read [LeaderEndpoint] first, then [ReplicationStream].
@NullMarked
package io.millrace.rpc.replication;

import org.jspecify.annotations.NullMarked;
