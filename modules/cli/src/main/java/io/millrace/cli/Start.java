package io.millrace.cli;

import io.millrace.cli.command.LauncherCommand;
import java.util.List;
import picocli.CommandLine.Command;

/// `millrace start`: the launcher script starts a node.
@Command(name = "start", description = "Start one node: broker, metadata quorum and HTTP port in one process.")
final class Start extends LauncherCommand {

    /// The options that take a value, for [Completion]. The node parses them.
    static final List<String> OPTIONS = List.of(
            "--join",
            "--token",
            "--data",
            "--listen",
            "--advertise",
            "--cluster",
            "--rack",
            "--http",
            "--object-store",
            "--restore-from",
            "--at",
            "--take-over",
            "--config",
            "--set");

    static final List<String> SWITCHES =
            List.of("--new-cluster", "--dry-run", "--json", "--read-only", "--insecure", "--verbose", "--container");

    Start() {
        super("start", "starts nodes");
    }
}
