package io.millrace.cli.link;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.client.link.LinkCosts;
import io.millrace.client.link.LinkRequests;
import io.millrace.model.link.LinkRequest;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace link failover`: makes mirrors writable at once, and reports what they may lack.
@Command(
        name = "failover",
        customSynopsis = "millrace link failover NAME [OPTION...]",
        description = "Cut over after a disaster: make the mirrors writable without the source.",
        footer = {
            "",
            "Aborts open transactions, and reports them and the records that may be missing.",
            "If the source works, link promote loses nothing.",
            "Asks before a loss; scripts use --allow-loss.",
            LinkCommand.STATUS_JSON
        })
final class LinkFailover extends NamedLinkCommand {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Mixin
    private final TopicSelection topics = new TopicSelection();

    @Option(names = "--dry-run", description = "Only show the topics that would change.")
    private boolean isDryRun;

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Override
    int execute(LinkRequests links) throws Exception {
        var link = topics.of(links.describe(name));
        var mirrors = TopicSelection.attached(link);
        if (isDryRun) return printPreview(link, mirrors);
        boolean isRepeated = mirrors.isEmpty() && !link.mirrors().isEmpty();
        if (!isRepeated) {
            for (var topic : topics.uncopied(link))
                note("warning: %s was not being copied, so its records may be missing".formatted(topic));
            var question = "Fail over %s? What is not copied yet stays missing. Lag: %s."
                    .formatted(LinkText.size(mirrors), LinkText.lag(mirrors));
            var costs = LinkCosts.ofFailover(link, topics.patterns());
            confirmation.requireConsent(context(), question, costs, () -> costs);
            link = links.statusAfter(new LinkRequest.Failover(name, topics.patterns()));
        }
        var done = new LinkPolling(links, this::note)
                .await(link, topics.patterns()::matches, LinkPolling::isWritable, connectionOptions.timeoutOr(TIMEOUT));
        printStatus(done, text -> {
            out().println(isRepeated ? "these topics are writable already" : "failed over " + LinkText.size(mirrors));
            text.losses(done.mirrors());
            text.troubles(done);
        });
        return ExitCode.OK;
    }
}
