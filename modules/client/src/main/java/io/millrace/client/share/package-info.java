/// Receives and acknowledges the messages of share groups, for workers that use the REST API.
///
/// The leaders of the partitions keep the locks; this package keeps nothing for a message. Calls block the thread
/// of their request. Each member has a virtual thread for its heartbeats, and one for each leader while requests
/// wait. Read [ShareClient] first, then [Receive].
@NullMarked
package io.millrace.client.share;

import org.jspecify.annotations.NullMarked;
