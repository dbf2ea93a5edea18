package io.millrace.cli.view;

import picocli.CommandLine.Command;

/// The command group `millrace topic view`.
@Command(
        name = "view",
        description = "Show some of a topic's records as a topic of their own, which can only be read.",
        subcommands = {ViewCreate.class, ViewList.class, ViewDescribe.class, ViewDelete.class})
public final class ViewCommands {}
