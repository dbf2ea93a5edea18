/// Shared by all commands: base classes, connection options, output formats, exit codes and error messages.
///
/// Read [io.millrace.cli.command.CliCommand] first.
@NullMarked
package io.millrace.cli.command;

import org.jspecify.annotations.NullMarked;
