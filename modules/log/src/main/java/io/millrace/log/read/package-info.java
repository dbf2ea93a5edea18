/// The results of reads, and lookups that may wait for the disk.
///
/// A [LogSlice] is a range of a segment file. [ColdLookup] finds and verifies batches that may not be in the page
/// cache, [TimeLookup] finds offsets by timestamp. The event loop of a log creates a lookup, and a file thread runs
/// it. Read [LogReadResult] first.
@NullMarked
package io.millrace.log.read;

import org.jspecify.annotations.NullMarked;
