/// Reads committed messages, and waits for new messages.
///
/// Calls block the thread of their request. [NewRecords] has a virtual thread for each leader.
/// Read [TopicReader] first, then [PartitionSource]. [BatchMessages] decompresses within a [ReadBudget].
@NullMarked
package io.millrace.client.read;

import org.jspecify.annotations.NullMarked;
