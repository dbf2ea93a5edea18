/// Backups in the object store: what a restore needs besides the records. Read [io.millrace.tiering.backup.Backup]
/// first.
///
/// [io.millrace.tiering.backup.Backups] runs on the first event loop of each node. It takes backups, or follows
/// those of another cluster. The start of a node from a backup is in the module `node`.
@NullMarked
package io.millrace.tiering.backup;

import org.jspecify.annotations.NullMarked;
