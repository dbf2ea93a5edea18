/// Positions in a topic, the plan of an offset reset, and lag: the rules that the command line and the REST API
/// share.
///
/// Pure functions, for any thread. Callers look up the offsets of partitions, and pass them as [OffsetBounds].
/// Read [TopicPosition] first, then [ResetTarget].
@NullMarked
package io.millrace.client.offset;

import org.jspecify.annotations.NullMarked;
