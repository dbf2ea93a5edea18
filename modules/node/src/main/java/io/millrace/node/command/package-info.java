/// What the commands share that speak the protocol of nodes instead of Kafka's: how they fail ([CommandFailure]).
/// Each such command is a process of its own, and runs on its main thread.
@NullMarked
package io.millrace.node.command;

import org.jspecify.annotations.NullMarked;
