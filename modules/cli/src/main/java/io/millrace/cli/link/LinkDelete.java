package io.millrace.cli.link;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.client.link.LinkCosts;
import io.millrace.client.link.LinkRequests;
import io.millrace.client.plan.Costs;
import io.millrace.json.Json;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace link delete`: deletes a link, and keeps its topics.
@Command(
        name = "delete",
        description = "Delete a link. Its topics stay, and become writable as in a failover.",
        footer = {
            "",
            "Asks for confirmation; scripts use --yes. If records or offsets are not copied, or the source does not tell, they need --allow-loss: it abandons a trial or a dead source.",
            "JSON: {\"deleted\"}; with --dry-run, as for link status."
        })
final class LinkDelete extends NamedLinkCommand {

    @Option(names = "--dry-run", description = "Only show the topics that would change.")
    private boolean isDryRun;

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Override
    int execute(LinkRequests links) throws Exception {
        var link = links.describe(name);
        var mirrors = TopicSelection.attached(link);
        Callable<Costs> losses = () -> new LinkCosts(links).ofDeletion(name);
        var shown = showLosses(confirmation, losses);
        if (isDryRun) return printPreview(link, mirrors);
        var effect = mirrors.isEmpty()
                ? "Its topics stay."
                : "This fails over %s. Lag: %s.".formatted(LinkText.size(mirrors), LinkText.lag(mirrors));
        confirmation.requireConfirmation(context(), "Delete link %s? %s".formatted(name, effect), shown, losses);
        links.delete(name);
        if (json) print(Json.object("deleted", name));
        else out().println("deleted link %s; its topics stay".formatted(name));
        return ExitCode.OK;
    }
}
