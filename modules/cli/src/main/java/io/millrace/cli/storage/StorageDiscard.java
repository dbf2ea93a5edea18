package io.millrace.cli.storage;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.command.ProgressNotes;
import io.millrace.client.FieldNames;
import io.millrace.client.storage.Discard;
import io.millrace.client.storage.StorageDocuments;
import io.millrace.model.storage.StorageAnswer.Discarded;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace storage discard`: deletes what the object store has besides the history of this cluster.
@Command(
        name = "discard",
        description = "Delete the objects and backups that this cluster has not adopted.",
        footer = {
            "",
            "These are what a restore has left over, and what is newer than the cluster knows.",
            "Missing objects are uploaded again, as far as the disks have their records.",
            "Asks before a loss; scripts use --allow-loss.",
            "JSON: {\"dryRun\",\"objects\",\"bytes\",\"missing\"}"
        })
final class StorageDiscard extends AdminCommand {

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Option(names = "--missing", description = "Also give up the records of missing objects; consumers skip them.")
    private boolean includesMissing;

    @Option(names = "--dry-run", description = "Only say how much would be deleted.")
    private boolean dryRun;

    @Override
    public int execute() throws Exception {
        var discard = plan();
        if (!dryRun) {
            var question = "Discard %s? Their records are lost permanently.".formatted(describe(discard.planned()));
            confirmation.requireConsent(context(), question, discard.costs(), () -> plan().costs());
        }
        var total = dryRun ? discard.planned() : discard(discard);
        if (json) print(new StorageDocuments(FieldNames.CAMEL_CASE).discarded(total, dryRun));
        else out().println((dryRun ? "would discard " : "discarded ") + describe(total));
        return ExitCode.OK;
    }

    private Discard plan() throws Exception {
        var progress = new StoreProgress(kafka(), "searching the store");
        try (var _ = new ProgressNotes(this, progress)) {
            return Discard.plan(kafka(), includesMissing, sum -> progress.update(soFar("found", sum)));
        }
    }

    private Discarded discard(Discard planned) throws Exception {
        var progress = new StoreProgress(kafka(), "discarding");
        try (var _ = new ProgressNotes(this, progress)) {
            return planned.run(sum -> progress.update(soFar("discarded", sum)));
        }
    }

    private static String soFar(String verb, Discarded sum) {
        return "%s %s in %s so far".formatted(verb, describe(sum), CountFormat.format(sum.partitions(), "partition"));
    }

    private static String describe(Discarded sum) {
        var missing = sum.missing() == 0 ? "" : ", and " + CountFormat.format(sum.missing(), "missing offset");
        return "%s with %s%s"
                .formatted(CountFormat.format(sum.objects(), "object"), ByteSizeFormat.format(sum.bytes()), missing);
    }
}
