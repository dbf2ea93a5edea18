/// Asks for the metadata, leaders, offsets and sizes of the partitions of a topic.
///
/// Calls block the thread of their request. Read [TopicMetadata] first, then [OffsetLookup].
@NullMarked
package io.millrace.client.topic;

import org.jspecify.annotations.NullMarked;
