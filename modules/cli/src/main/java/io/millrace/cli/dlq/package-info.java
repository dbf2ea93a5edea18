/// The commands `millrace dlq ...`: show dead letters, the records that an application could not process, and send
/// them back to their source.
@NullMarked
package io.millrace.cli.dlq;

import org.jspecify.annotations.NullMarked;
