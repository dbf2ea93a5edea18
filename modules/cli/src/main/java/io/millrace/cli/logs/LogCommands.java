package io.millrace.cli.logs;

import picocli.CommandLine.Command;

/// The command group `millrace log`.
@Command(
        name = "log",
        description = "Inspect the log files of a broker on this machine.",
        subcommands = {LogDump.class, LogVerify.class})
public final class LogCommands {}
