package io.millrace.cli;

import io.millrace.cli.command.LauncherCommand;
import picocli.CommandLine.Command;

/// `millrace prepare`: the launcher script creates the start-up caches.
@Command(
        name = "prepare",
        description = "Create the start-up caches of the node and the commands, for example in a container image.",
        footer = {
            "",
            "Optional: the first start without caches creates them in the background, some seconds later.",
            "They fit one JDK, its options and these jars, and are stored beside the program or in ~/.cache/millrace."
        })
final class Prepare extends LauncherCommand {

    Prepare() {
        super("prepare", "creates the caches");
    }
}
