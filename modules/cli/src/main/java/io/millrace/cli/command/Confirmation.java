package io.millrace.cli.command;

import io.millrace.client.plan.Costs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;

/// Asks the user to confirm an operation that cannot be undone, unless the option `--yes` does it.
public final class Confirmation {

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    /// Asks a question that depends on the state of the cluster, which may change while the user thinks.
    ///
    /// @param planned what the question is about
    /// @param current finds that again
    public <T> void require(CommandContext context, String question, T planned, Callable<T> current) throws Exception {
        require(context, question);
        if (!yes && !planned.equals(current.call()))
            throw CommandException.failed(
                    "the cluster has changed since the question; nothing was changed", "repeat the command");
    }

    /// For an operation that is harmless as a rule: only a person is asked, and only before a loss.
    public void askBeforeLoss(CommandContext context, Costs costs) throws CommandException, IOException {
        if (costs.hasLoss() && asksPerson(context)) require(context, "Accept this loss?");
    }

    /// Returns if the user confirms, by `--yes` or at the prompt; throws otherwise.
    public void require(CommandContext context, String question) throws CommandException, IOException {
        if (yes) return;
        if (!context.canPrompt()) {
            throw CommandException.usage("cannot ask for confirmation without a terminal", "add --yes to confirm");
        }
        context.out().flush();
        context.err().print(question + " [y/N] ");
        context.err().flush();
        var answer = new BufferedReader(new InputStreamReader(context.in(), StandardCharsets.UTF_8)).readLine();
        if (answer == null || !answer.strip().toLowerCase(Locale.ROOT).matches("y|yes")) {
            throw CommandException.failed("nothing was changed", null);
        }
    }

    /// Whether [#require] would ask.
    public boolean asks(CommandContext context) {
        return !yes && context.canPrompt();
    }

    /// Whether a question would reach a person. A script with a terminal would wait for the answer for ever.
    public boolean asksPerson(CommandContext context) {
        return asks(context) && context.isTyped();
    }
}
