package io.millrace.cli.storage;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.FieldNames;
import io.millrace.client.storage.Discard;
import io.millrace.client.storage.StorageDocuments;
import io.millrace.model.storage.StorageAnswer.Discarded;
import java.util.concurrent.TimeUnit;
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
            "Asks for confirmation; scripts use --yes.",
            "JSON: {\"dryRun\",\"objects\",\"bytes\",\"missing\"}"
        })
final class StorageDiscard extends AdminCommand {

    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Option(names = "--missing", description = "Also give up the records of missing objects; consumers skip them.")
    private boolean includesMissing;

    @Option(names = "--dry-run", description = "Only say how much would be deleted.")
    private boolean dryRun;

    private long reportedNs = System.nanoTime();

    @Override
    public int execute() throws Exception {
        var discard = Discard.plan(kafka(), includesMissing, sum -> report("found", sum));
        if (!dryRun)
            confirmation.require(
                    context(),
                    "Discard %s? Their records are lost permanently.".formatted(describe(discard.planned())));
        var total = dryRun ? discard.planned() : discard.run(sum -> report("discarded", sum));
        if (json) print(new StorageDocuments(FieldNames.CAMEL_CASE).discarded(total, dryRun));
        else out().println((dryRun ? "would discard " : "discarded ") + describe(total));
        return ExitCode.OK;
    }

    private void report(String verb, Discarded sum) {
        if (System.nanoTime() - reportedNs < PROGRESS_INTERVAL_NS) return;
        reportedNs = System.nanoTime();
        note("%s %s in %s so far".formatted(verb, describe(sum), CountFormat.format(sum.partitions(), "partition")));
    }

    private static String describe(Discarded sum) {
        var missing = sum.missing() == 0 ? "" : ", and " + CountFormat.format(sum.missing(), "missing offset");
        return "%s with %s%s"
                .formatted(CountFormat.format(sum.objects(), "object"), ByteSizeFormat.format(sum.bytes()), missing);
    }
}
