package io.millrace.cli.queue;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.client.RequestSender;
import io.millrace.client.queue.QueueChanges;
import io.millrace.client.queue.QueueQueries;
import io.millrace.client.queue.QueueSettings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace queue alter NAME`: changes the settings of a queue.
@Command(
        name = "alter",
        description = "Change the settings of a queue.",
        footer = {
            "",
            "What is not named stays as it is. Workers need no restart.",
            "Example: millrace queue alter jobs --retries 8 --ttl forever",
            "JSON: as of queue describe"
        })
final class QueueAlter extends QueueCommand {

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Mixin
    private final QueueOptions options = new QueueOptions();

    @Override
    public void validate() throws CommandException {
        if (options.settings().equals(QueueSettings.NONE))
            throw CommandException.usage("say what to change, for example --retries 8");
    }

    @Override
    int execute(RequestSender kafka) throws Exception {
        if (!dryRun.run(this, QueueChanges.plan(kafka, name, options.settings()), confirmation)) return ExitCode.OK;
        var queue = new QueueQueries(kafka).describe(name);
        if (json) {
            print(documents().description(queue));
        } else {
            out().println("changed queue " + name);
            QueueText.settings(queue).forEach(out()::println);
        }
        queue.warnings().forEach(this::noteWithCommand);
        return ExitCode.OK;
    }
}
