/// # queue.api: the requests of a share group's members
///
/// A request runs on the loop of its connection, and goes to the loops of its partitions ([WaitingShareFetch],
/// [ShareAcknowledgements]).
///
/// - **Responsible for** ShareFetch and ShareAcknowledge with their sessions, and the counts of deliveries.
/// - **Not responsible for** which records a member gets (`queue.delivery`).
/// - **Used by** `broker`.
/// - **Thread** the event loop of the request's connection.
///
/// Read [ShareFetchHandler] first, then [ShareAcknowledgeHandler].
@NullMarked
package io.millrace.queue.api;

import org.jspecify.annotations.NullMarked;
