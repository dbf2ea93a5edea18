/// Opens a log from its files, also after a crash.
///
/// Runs on a file thread, before the log belongs to an event loop. Read [LogRecovery] first; the other types are its
/// steps. [SmallLogs] opens the logs that need none of them.
@NullMarked
package io.millrace.log.recovery;

import org.jspecify.annotations.NullMarked;
