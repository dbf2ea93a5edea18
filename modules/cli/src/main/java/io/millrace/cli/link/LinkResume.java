package io.millrace.cli.link;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.client.link.LinkCosts;
import io.millrace.client.link.LinkDocuments;
import io.millrace.client.link.LinkRequests;
import io.millrace.model.link.LinkRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace link resume`: ends a pause, and repairs stopped partitions.
@Command(
        name = "resume",
        customSynopsis = "millrace link resume NAME [OPTION...]",
        description = "End a pause, and let stopped partitions try again.",
        footer = {
            "",
            "--skip-gap and --truncate ask for confirmation; scripts use --allow-loss.",
            LinkCommand.STATUS_JSON
        })
final class LinkResume extends NamedLinkCommand {

    @Mixin
    private final TopicSelection topics = new TopicSelection();

    @Option(names = "--skip-gap", description = "Go on after a gap, and delete the records before it here too.")
    private boolean skipsGap;

    @Option(names = "--truncate", description = "Move records that the source has lost into another topic.")
    private boolean truncates;

    @Option(names = "--dry-run", description = "Only show the topics that would change.")
    private boolean isDryRun;

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Override
    public void validate() throws CommandException {
        if (skipsGap && truncates) throw CommandException.usage("give either --skip-gap or --truncate");
    }

    @Override
    int execute(LinkRequests links) throws Exception {
        var link = topics.of(links.describe(name));
        if (isDryRun) return printPreview(link, TopicSelection.attached(link));
        var repair = confirmedRepair(
                CountFormat.format(LinkDocuments.stoppedPartitions(link.mirrors()), "stopped partition"));
        var resumed = links.statusAfter(new LinkRequest.Resume(name, topics.patterns(), repair));
        printStatus(resumed, _ -> out().println("resumed link " + name));
        return ExitCode.OK;
    }

    private LinkRequest.Repair confirmedRepair(String partitions) throws Exception {
        if (skipsGap) {
            var question = "Skip the gaps of %s? The records before a gap are deleted here too.".formatted(partitions);
            var costs = LinkCosts.ofRepair(name, LinkRequest.Repair.SKIP_GAP);
            confirmation.requireConsent(context(), question, costs, () -> costs);
            return LinkRequest.Repair.SKIP_GAP;
        }
        if (!truncates) return LinkRequest.Repair.NONE;
        confirmation.require(
                context(), "Truncate %s? Records that the source lacks move into another topic.".formatted(partitions));
        return LinkRequest.Repair.TRUNCATE;
    }
}
