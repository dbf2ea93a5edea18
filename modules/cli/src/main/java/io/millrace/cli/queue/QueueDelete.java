package io.millrace.cli.queue;

import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.command.MissingRights;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.queue.QueueDeletion;
import io.millrace.json.Json;
import io.millrace.model.access.Operation;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace queue delete NAME`: deletes a queue with its records and dead letters.
@Command(
        name = "delete",
        description = "Delete a queue with its records and dead letters.",
        footer = {
            "",
            "Asks before a loss; scripts use --allow-loss. Stop the workers first.",
            "A topic stays if it was not made for the queue, or keeps its records for other groups too.",
            "JSON: {\"name\",\"deleted\",\"deletedTopics\",\"keptTopics\"}"
        })
final class QueueDelete extends QueueCommand {

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Option(names = "--if-exists", description = "Succeed when the queue does not exist.")
    private boolean ifExists;

    @Override
    int execute(RequestSender kafka) throws Exception {
        QueueDeletion deletion;
        try {
            deletion = QueueDeletion.prepare(kafka, name);
        } catch (ClientException e) {
            if (!ifExists || !(e.failure() instanceof Failure.NoSuchQueue)) throw e;
            if (json) printJson(false, List.of(), List.of());
            else note("nothing to delete");
            return ExitCode.OK;
        }
        if (!dryRun.confirm(this, deletion.plan(), confirmation, question(deletion.deletedTopics())))
            return ExitCode.OK;
        confirmation.requireUnchanged(
                deletion.plan(), () -> QueueDeletion.prepare(kafka, name).plan());
        confirmation.limit(deletion.plan()).runChecked(kafka);
        if (json) {
            printJson(true, deletion.deletedTopics(), deletion.keptTopics());
        } else {
            out().println("deleted queue " + name);
            deletion.deletedTopics().forEach(topic -> out().println("deleted topic " + topic));
            deletion.keptTopics().forEach(topic -> out().println("kept topic " + topic));
        }
        return ExitCode.OK;
    }

    private String question(List<String> topics) {
        return topics.isEmpty()
                ? "Delete queue %s? Its topics stay.".formatted(name)
                : "Delete queue %s, and %s with all records and views?".formatted(name, String.join(" and ", topics));
    }

    private void printJson(boolean isDeleted, List<String> deletedTopics, List<String> keptTopics) {
        print(Json.object(
                "name", name, "deleted", isDeleted, "deletedTopics", deletedTopics, "keptTopics", keptTopics));
    }

    @Override
    protected MissingRights missingRights() {
        return new MissingRights(Operation.DELETE, name);
    }
}
