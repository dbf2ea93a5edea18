package io.millrace.cli;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.ExitCode;
import java.util.Objects;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

/// `millrace completion SHELL`: prints the script with which a shell completes commands and options.
@Command(
        name = "completion",
        description = "Print the script that completes commands and options in bash or zsh.",
        footer = {
            "",
            "The Debian package installs both scripts. Otherwise add a line to ~/.bashrc or ~/.zshrc:",
            "  source <(millrace completion bash)",
            "  source <(millrace completion zsh)"
        })
final class Completion extends CliCommand {

    enum Shell {
        BASH,
        ZSH
    }

    @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
    private Shell shell = Shell.BASH;

    @Override
    public int run() {
        var script = AutoComplete.bash("millrace", allCommands());
        printDocument(shell == Shell.ZSH ? forZsh(script) : script);
        return ExitCode.OK;
    }

    /// With these lines around it, zsh can also load picocli's script from a file `_millrace` in its `fpath`. It
    /// does that at the first Tab, which must complete too.
    private static String forZsh(String script) {
        return """
                #compdef millrace
                %s
                if [[ ${funcstack[1]-} == _millrace ]]; then _bash_complete -o default -F _complete_millrace; fi""".formatted(script);
    }

    private CommandLine allCommands() {
        var root = Main.commandLine(context());
        var start = Objects.requireNonNull(root.getSubcommands().get("start")).getCommandSpec();
        for (var name : Start.OPTIONS)
            start.addOption(OptionSpec.builder(name).type(String.class).build());
        for (var name : Start.SWITCHES) start.addOption(OptionSpec.builder(name).build());
        return root;
    }
}
