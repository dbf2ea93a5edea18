/// # replica.fetch: how followers get records from their leaders
///
/// A follower fetches until it has caught up. From then on its leader pushes new records.
///
/// - **Responsible for** the connections to leaders, fetch sessions, subscriptions, retries and the throttle for
///   catching up.
/// - **Not responsible for** appending and truncating: a partition does that behind the interface [Follower].
/// - **Used by** `replica`.
/// - **Thread** the shard's loop; all shards share the [CatchUpThrottle].
///
/// Read [ReplicaFetchers] first, then [ReplicaFetcher] and [PushReceiver].
@NullMarked
package io.millrace.replica.fetch;

import org.jspecify.annotations.NullMarked;
