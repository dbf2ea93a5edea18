/// Consistent cuts: moments at which each transaction is committed in all its partitions and groups, or in none.
/// Backups record them, and a restore goes back to the newest cut that the uploads have reached. Only values and
/// pure functions, for any thread. Read [CutHistory] first, then [Rollback].
@NullMarked
package io.millrace.tiering.cut;

import org.jspecify.annotations.NullMarked;
