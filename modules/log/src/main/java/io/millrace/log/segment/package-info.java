/// One segment of a log: its files, and iterating over its batches.
///
/// A [Segment] belongs to the event loop of its log. [ClosedSegment] and [SegmentView] are snapshots for other
/// threads. Read [Segment] first, then [BatchCursor].
@NullMarked
package io.millrace.log.segment;

import org.jspecify.annotations.NullMarked;
