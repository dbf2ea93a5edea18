/// What leaders do in the store: uploads, retention, and sweeps for objects that nothing names. Belongs to the
/// event loop of the partition. Read [PartitionLeader] first; [ShardTiering] runs them all.
@NullMarked
package io.millrace.tiering.lead;

import org.jspecify.annotations.NullMarked;
