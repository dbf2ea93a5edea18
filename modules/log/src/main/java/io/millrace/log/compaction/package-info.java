/// Compaction of closed segments: which records are kept, and writing the new segments.
///
/// Runs on a file thread, on snapshots. [io.millrace.log.Cleaner] drives the steps and puts the result into the log.
/// Read [CleaningPlan] first, then [CleaningRules] and [SegmentRewriter].
@NullMarked
package io.millrace.log.compaction;

import org.jspecify.annotations.NullMarked;
