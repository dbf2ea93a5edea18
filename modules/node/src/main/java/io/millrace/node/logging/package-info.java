/// The SLF4J backend of a node, which writes lines to standard error.
///
/// Any thread may log; only the thread of [StderrWriter] waits for the reader. Read [StderrLogProvider] first.
@NullMarked
package io.millrace.node.logging;

import org.jspecify.annotations.NullMarked;
