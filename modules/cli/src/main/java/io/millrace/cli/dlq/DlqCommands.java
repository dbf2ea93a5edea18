package io.millrace.cli.dlq;

import picocli.CommandLine.Command;

/// The command group `millrace dlq`.
@Command(
        name = "dlq",
        description = "Show records that applications could not process, and send them back.",
        subcommands = {DlqList.class, DlqShow.class, DlqRedrive.class, DlqPurge.class})
public final class DlqCommands {}
