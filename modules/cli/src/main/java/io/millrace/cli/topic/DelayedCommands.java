package io.millrace.cli.topic;

import picocli.CommandLine.Command;

/// The command group `millrace topic delayed`.
@Command(
        name = "delayed",
        description = "Count, list and purge the delayed records that wait.",
        subcommands = {DelayedCount.class, DelayedList.class, DelayedPurge.class})
final class DelayedCommands {}
