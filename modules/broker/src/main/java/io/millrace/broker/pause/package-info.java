/// Keeps the first records of a new partition from a group that has the partition, but has not passed the splits
/// before it (docs/decisions/0097). A paused fetch gets the true offsets and no records, so it changes when a
/// reader gets its records, never which.
///
/// Start with [FetchPauses]. The state of a partition belongs to that partition's event loop.
@NullMarked
package io.millrace.broker.pause;

import org.jspecify.annotations.NullMarked;
