/// Backups of the cluster's metadata in the object store, from which a lost cluster is restored. One node writes
/// them, on its first event loop. Read [BackupSchedule] first.
@NullMarked
package io.millrace.tiering.backup;

import org.jspecify.annotations.NullMarked;
