package io.millrace.cli.command;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Unmatched;

/// Base class of commands that the launcher script runs itself. They are declared so that the help lists them.
public abstract class LauncherCommand extends CliCommand {

    private final String name;
    private final String action;

    @Unmatched
    private List<String> arguments = new ArrayList<>();

    /// @param name   the name of the command
    /// @param action what the launcher script does, for the message: "starts nodes"
    public LauncherCommand(String name, String action) {
        this.name = name;
        this.action = action;
    }

    @Override
    public final int run() throws CommandException {
        throw CommandException.usage(
                "this program only connects to running clusters; the launcher script bin/millrace " + action,
                String.join(" ", "run: bin/millrace", name, String.join(" ", arguments))
                        .strip());
    }
}
