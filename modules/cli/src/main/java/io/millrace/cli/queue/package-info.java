/// The commands `millrace queue`: their options and their output. The package `client.queue` does the work, on the
/// main thread. Read [QueueCommands] first.
@NullMarked
package io.millrace.cli.queue;

import org.jspecify.annotations.NullMarked;
