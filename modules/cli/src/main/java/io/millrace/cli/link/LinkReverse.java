package io.millrace.cli.link;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.link.LinkDocuments;
import io.millrace.client.link.LinkDraft;
import io.millrace.client.link.LinkRequests;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.MirrorStatus;
import io.millrace.model.link.PlanItem;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace link reverse`: turns the topics of a former source into mirrors, and waits until they copy.
@Command(
        name = "reverse",
        customSynopsis = "millrace link reverse NAME --from HOST:PORT [OPTION...]",
        description = "At the former source: make its topics mirrors of the cluster that has taken over.",
        footer = {
            "",
            "Records that only this cluster has are first saved in other topics.",
            "Asks for confirmation; scripts use --yes.",
            "JSON: as for link status; with --dry-run, as for link create."
        })
final class LinkReverse extends NamedLinkCommand {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    @Mixin
    private final SourceOptions source = new SourceOptions();

    @Mixin
    private final TopicSelection topics = new TopicSelection();

    @Option(names = "--dry-run", description = "Only show the topics that would change.")
    private boolean isDryRun;

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    private final LinkDraft draft = new LinkDraft();

    @Override
    public void validate() throws CommandException {
        source.require();
        source.addTo(draft);
        draft.topics = topics.patterns().included();
        requestOf(() -> draft.reverse(name, true));
    }

    @Override
    int execute(LinkRequests links) throws Exception {
        var preview = links.plan(draft.reverse(name, true));
        if (isDryRun || !json) printPlan(preview, isDryRun);
        if (isDryRun) return ExitCode.OK;
        var topicCount = CountFormat.format(topicsOf(preview).size(), "topic");
        confirmation.require(context(), "Make %s of this cluster read-only?".formatted(topicCount));
        var reversed = topicsOf(links.plan(draft.reverse(name, false)));
        var polling = new LinkPolling(links, this::note);
        var begun = polling.retry(() -> links.describe(name));
        var link = polling.await(begun, reversed::contains, LinkReverse::isOver, connectionOptions.timeoutOr(TIMEOUT));
        boolean hasStopped = LinkDocuments.stoppedPartitions(link.mirrors()) > 0;
        printStatus(link, text -> {
            if (!hasStopped)
                out().println("link %s copies %s from %s"
                        .formatted(
                                name, LinkText.size(link.mirrors()), link.spec().from()));
            text.savedTopics(link.mirrors());
            text.troubles(link);
        });
        return hasStopped ? ExitCode.FAILED : ExitCode.OK;
    }

    private static boolean isOver(MirrorStatus mirror) {
        return mirror.state().isCopying() || LinkDocuments.stoppedPartitions(List.of(mirror)) > 0;
    }

    private static Set<String> topicsOf(LinkAnswer.Plan plan) {
        return plan.items().stream()
                .filter(PlanItem::isCopied)
                .filter(item -> item.kind() == PlanItem.Kind.TOPIC || item.kind() == PlanItem.Kind.SCHEMAS)
                .map(PlanItem::localName)
                .collect(Collectors.toSet());
    }
}
