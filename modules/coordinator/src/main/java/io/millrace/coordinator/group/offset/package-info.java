/// The rules for committed offsets, in groups of every protocol: commit, fetch, deletion and expiration.
/// Read [OffsetCommitRules] first.
@NullMarked
package io.millrace.coordinator.group.offset;

import org.jspecify.annotations.NullMarked;
