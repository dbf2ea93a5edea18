package io.millrace.cli;

import io.millrace.cli.command.LauncherCommand;
import picocli.CommandLine.Command;

/// `millrace sim`: the launcher script runs the cluster simulator.
@Command(name = "sim", description = "Simulate clusters with injected faults, and report what the checks found.")
final class Sim extends LauncherCommand {

    Sim() {
        super("sim", "starts the simulator");
    }
}
