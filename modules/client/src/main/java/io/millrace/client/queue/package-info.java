/// Creates, describes, changes, purges and deletes queues, for the command line and the REST API.
///
/// The cluster knows no queues: a queue is a share group with the topics that it reads and its dead-letter topic.
/// Calls block, and send one request at a time. Read [QueueCreation] first, then [QueueQueries].
@NullMarked
package io.millrace.client.queue;

import org.jspecify.annotations.NullMarked;
