package io.millrace.cli.queue;

import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.command.MissingRights;
import io.millrace.client.FieldNames;
import io.millrace.client.RequestSender;
import io.millrace.client.queue.QueuePurging;
import io.millrace.model.access.Operation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace queue purge NAME`: drops all records that a queue has not finished.
@Command(
        name = "purge",
        description = "Drop all records that a queue has not finished, and its delayed records.",
        footer = {
            "",
            "Asks before a loss; scripts use --allow-loss. Dead letters stay; see dlq purge.",
            "In a topic that is not the queue's alone, the records are only skipped: stop the workers first.",
            "JSON: {\"name\",\"purged\",\"purgedDelayed\"}"
        })
final class QueuePurge extends QueueCommand {

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Override
    int execute(RequestSender kafka) throws Exception {
        var purged = QueuePurging.prepare(kafka, name);
        var question = "Drop all records of queue %s? No worker will get them.".formatted(name);
        if (!dryRun.confirm(this, purged.plan(), confirmation, question)) return ExitCode.OK;
        confirmation.requireUnchanged(
                purged.plan(), () -> QueuePurging.prepare(kafka, name).plan());
        confirmation.limit(purged.plan()).runChecked(kafka);
        if (json) {
            print(purged.toJson(FieldNames.CAMEL_CASE));
        } else {
            var records = purged.records() == null ? "all records" : CountFormat.format(purged.records(), "record");
            out().println("purged %s and %s of %s"
                    .formatted(records, CountFormat.format(purged.delayed(), "delayed record"), name));
        }
        return ExitCode.OK;
    }

    @Override
    protected MissingRights missingRights() {
        return new MissingRights(Operation.DELETE, name);
    }
}
