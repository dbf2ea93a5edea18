package io.millrace.cli.dlq;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.config.ImplausibleValues;
import io.millrace.config.TopicSettings;
import io.millrace.json.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace dlq purge TOPIC`: deletes dead letters.
@Command(
        name = "purge",
        description = "Delete the dead letters of a topic: all, those that were sent back, or old ones.",
        footer = {
            "",
            "Asks before a loss; scripts use --allow-loss. A partition is deleted up to the first record that has to stay.",
            "Examples: millrace dlq purge dlq.billing --redriven",
            "          millrace dlq purge dlq.billing --older-than 30d --allow-loss",
            "JSON: {\"topic\",\"dryRun\",\"deleted\"}"
        })
final class DlqPurge extends DlqCommand {

    @Parameters(paramLabel = "TOPIC", description = "A dead-letter topic.")
    private String topic = "";

    @Option(names = "--redriven", description = "Only those that were sent back, and duplicates.")
    private boolean isRedrivenOnly;

    @Option(names = "--older-than", paramLabel = "DURATION", description = "Only those older than this: 12h, 30d.")
    private @Nullable String olderThan;

    @Option(names = "--dry-run", description = "Only say how many would be deleted.")
    private boolean isDryRun;

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    private long beforeMs = Long.MAX_VALUE;

    @Override
    public void validate() throws CommandException {
        beforeMs = DeadLetterFilter.beforeMs(olderThan, (typed, bare) -> {
            ImplausibleValues.requirePlausible(TopicSettings.RETENTION, typed, bare);
            return bare.parseMillis(typed);
        });
    }

    @Override
    public int execute() throws Exception {
        var purge = scan(topic).purge(isRedrivenOnly, beforeMs);
        if (isDryRun)
            purge.plan().preview(kafka()).warnings().forEach(warning -> noteWithCommand("warning: " + warning));
        else purge.plan().check(kafka());
        var costs = noteCosts(purge.plan());
        long count = purge.count();
        if (count > 0 && !isDryRun) {
            var question = "Delete %s of %s? They are lost permanently."
                    .formatted(CountFormat.format(count, "dead letter"), topic);
            confirmation.requireConsent(this, question, purge.plan(), costs);
            confirmation.limit(purge.plan()).runChecked(kafka());
        }
        if (json) print(Json.object("topic", topic, "dryRun", isDryRun, "deleted", count));
        else out().println((isDryRun ? "would delete " : "deleted ") + CountFormat.format(count, "dead letter"));
        return ExitCode.OK;
    }
}
