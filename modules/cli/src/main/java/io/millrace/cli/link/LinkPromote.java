package io.millrace.cli.link;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.client.link.LinkCosts;
import io.millrace.client.link.LinkRequests;
import io.millrace.client.plan.Costs;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace link promote`: begins a planned cutover, and waits for its end.
@Command(
        name = "promote",
        customSynopsis = "millrace link promote NAME [OPTION...]",
        description = "Cut over as planned: copy the last records and offsets, then make the mirrors writable.",
        footer = {
            "",
            "After --timeout, here 60s by default, the promotion is rolled back, and the exit code is 1.",
            "A Millrace source refuses writes from then on. At a Kafka source, stop the producers first.",
            "Asks for confirmation; scripts use --yes. If selected records or offsets would not be copied, or the source does not tell, they need --allow-loss.",
            LinkCommand.CHECK_NOTE,
            LinkCommand.STATUS_JSON
        })
final class LinkPromote extends NamedLinkCommand {

    /// For the rollback, or for the leaders to open the partitions.
    private static final Duration GRACE = Duration.ofSeconds(30);

    @Mixin
    private final TopicSelection topics = new TopicSelection();

    @Option(names = "--dry-run", description = "Only show the topics that would change.")
    private boolean isDryRun;

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Override
    int execute(LinkRequests links) throws Exception {
        var before = topics.of(links.describe(name));
        var mirrors = TopicSelection.attached(before);
        check(links, new LinkRequest.Check(name));
        Callable<Costs> losses = () -> new LinkCosts(links).ofPromotion(name, topics.patterns());
        var shown = showLosses(confirmation, losses);
        if (isDryRun) return printPreview(before, mirrors);
        if (mirrors.isEmpty() && !before.mirrors().isEmpty()) {
            printResult(before, "these topics are writable already");
            return ExitCode.OK;
        }
        confirmation.requireConfirmation(
                context(),
                "Promote %s? Nothing more is copied from %s afterwards."
                        .formatted(LinkText.size(mirrors), before.spec().from()),
                shown,
                losses);
        var timeout = connectionOptions.timeoutOr(LinkRequests.PROMOTION_TIMEOUT);
        var begun = links.statusAfter(new LinkRequest.Promote(name, topics.patterns(), timeout.toMillis()));
        var earlier = before.mirrors().stream()
                .filter(mirror -> mirror.state().isDetached())
                .map(MirrorStatus::topic)
                .collect(Collectors.toSet());
        var patterns = topics.patterns();
        var link = new LinkPolling(links, this::note)
                .await(
                        begun,
                        topic -> patterns.matches(topic) && !earlier.contains(topic),
                        LinkPromote::isOver,
                        timeout.plus(GRACE));
        if (link.mirrors().stream().allMatch(mirror -> mirror.state() == MirrorState.PROMOTED)) {
            printResult(link, "promoted " + LinkText.size(link.mirrors()));
            return ExitCode.OK;
        }
        printStatus(link, text -> text.troubles(link));
        throw failure(link);
    }

    private static boolean isOver(MirrorStatus mirror) {
        return mirror.state().isDetached()
                ? LinkPolling.isWritable(mirror)
                : !mirror.state().isPromoting();
    }

    private CommandException failure(LinkStatus link) {
        if (TopicSelection.attached(link).isEmpty())
            return CommandException.failed(
                    "topics were failed over during the promotion",
                    "see what may be missing: millrace link status " + name);
        return CommandException.failed(
                link.progress().isEmpty() ? "the promotion was rolled back" : link.progress(),
                link.uncopiedTopics().isEmpty()
                        ? "the link goes on copying; to wait longer, give a higher --timeout"
                        : "the link goes on copying; --topics promotes only some of its topics");
    }
}
