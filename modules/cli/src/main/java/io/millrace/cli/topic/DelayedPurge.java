package io.millrace.cli.topic;

import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.command.MissingRights;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.DelayedRecordQueries;
import io.millrace.client.topic.PurgeDelayedRecords;
import io.millrace.json.Json;
import io.millrace.model.access.Operation;
import org.apache.kafka.common.Uuid;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace topic delayed purge NAME`: no delayed record that waits is delivered.
@Command(
        name = "purge",
        description = "Delete all delayed records that wait, with or without a key.",
        footer = {
            "",
            "Asks before a loss; scripts use --allow-loss. Records that are in the topic already stay.",
            "Example: millrace topic delayed purge reminders --allow-loss",
            "JSON: {\"name\",\"purged\"}"
        })
final class DelayedPurge extends DelayedCommand {
    @Mixin
    private final DryRun dryRun = new DryRun();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Override
    void execute(DelayedRecordQueries queries, Uuid topicId) throws Exception {
        var step = new PurgeDelayedRecords(name, topicId);
        var question = "Delete all delayed records of %s?".formatted(name);
        if (!dryRun.confirm(this, Plan.of(step), confirmation, question)) return;
        long purged = (confirmation.acceptsNoUndo() ? step : step.ifUndoable()).purge(kafka());
        if (json) print(Json.object("name", name, "purged", purged));
        else out().println("purged %s of %s".formatted(CountFormat.format(purged, "delayed record"), name));
    }

    @Override
    protected MissingRights missingRights() {
        return new MissingRights(Operation.DELETE, name);
    }
}
