package io.millrace.cli;

import io.millrace.cli.command.LauncherCommand;
import picocli.CommandLine.Command;

/// `millrace start`: the launcher script starts a node.
@Command(name = "start", description = "Start one node: broker, metadata quorum and HTTP port in one process.")
final class Start extends LauncherCommand {

    Start() {
        super("start", "starts nodes");
    }
}
