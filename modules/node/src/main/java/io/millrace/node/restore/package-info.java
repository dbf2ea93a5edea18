/// The start of a new cluster from a backup in an object store: `millrace start --restore-from`. Read
/// [io.millrace.node.restore.Restore] first.
///
/// Runs on the main thread, and blocks. The module `tiering` takes the backups and knows their format.
@NullMarked
package io.millrace.node.restore;

import org.jspecify.annotations.NullMarked;
