package io.millrace.cli.command;

import io.millrace.model.NameText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Asks the user to confirm an operation that cannot be undone, unless the option `--yes` does it. A command that
/// can lose records has a [LossConfirmation] instead.
public sealed class Confirmation permits LossConfirmation {

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    boolean yes;

    private @Nullable BufferedReader answers;

    /// Returns if the user confirms, by an option or at the prompt; throws otherwise.
    public final void require(CommandContext context, String question) throws CommandException, IOException {
        if (isConfirmedByOption()) return;
        if (!context.canPrompt()) {
            throw CommandException.usage("cannot ask for confirmation without a terminal", "add --yes to confirm");
        }
        ask(context, question);
    }

    /// Asks a question that depends on the state of the cluster, which may change while the user thinks.
    ///
    /// @param planned what the question is about
    /// @param current finds that again
    public final <T> void require(CommandContext context, String question, T planned, Callable<T> current)
            throws Exception {
        require(context, question);
        requireUnchanged(planned, current);
    }

    /// Throws if the user was asked, and meanwhile the subject of the question has changed.
    public final <T> void requireUnchanged(T planned, Callable<T> current) throws Exception {
        if (answers != null && !planned.equals(current.call()))
            throw CommandException.failed(
                    "the cluster has changed since the question; nothing was changed", "repeat the command");
    }

    boolean isConfirmedByOption() {
        return yes;
    }

    /// Returns if the answer is yes.
    final void ask(CommandContext context, String question) throws CommandException, IOException {
        context.out().flush();
        context.err().print(NameText.printable(question) + " [y/N] ");
        context.err().flush();
        if (answers == null) answers = new BufferedReader(new InputStreamReader(context.in(), StandardCharsets.UTF_8));
        var answer = answers.readLine();
        if (answer == null || !answer.strip().toLowerCase(Locale.ROOT).matches("y|yes"))
            throw CommandException.usage("nothing was changed");
    }
}
