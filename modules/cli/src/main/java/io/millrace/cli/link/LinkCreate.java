package io.millrace.cli.link;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.client.link.LinkCosts;
import io.millrace.client.link.LinkDraft;
import io.millrace.client.link.LinkRequests;
import io.millrace.client.plan.Costs;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace link create`: checks a source, and begins to copy from it.
@Command(
        name = "create",
        customSynopsis = "millrace link create NAME --from HOST:PORT --topics PATTERN... [OPTION...]",
        description = "Copy topics of another cluster into read-only mirrors with the same offsets.",
        footer = {
            "",
            "Example: millrace link create old --from kafka1:9092 --topics 'orders*' payments",
            "A shadow of an exchange that cannot be checked needs consent; scripts use --allow-loss.",
            LinkCommand.CHECK_NOTE,
            LinkCommand.PLAN_JSON
        })
final class LinkCreate extends NamedLinkCommand {

    @Mixin
    private final SourceOptions source = new SourceOptions();

    @Mixin
    private final CopyOptions copied = new CopyOptions();

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Put before the name of each mirror.")
    private String prefix = "";

    @Option(names = "--dry-run", description = "Only show what would be copied, and what not.")
    private boolean isDryRun;

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    private final LinkDraft draft = new LinkDraft();

    @Override
    public void validate() throws CommandException {
        source.require();
        source.addTo(draft);
        copied.addTo(draft);
        draft.prefix = prefix;
        requestOf(() -> draft.create(name, isDryRun));
    }

    @Override
    int execute(LinkRequests links) throws Exception {
        var request = draft.create(name, isDryRun);
        if (!isDryRun) {
            Callable<Costs> losses = () -> new LinkCosts(links).ofCreation(request);
            confirmation.requireConsent(
                    context(), LossConfirmation.ACCEPT_LOSS, showLosses(confirmation, losses), losses);
        }
        var plan = links.plan(request);
        check(links, request.check());
        printPlan(plan, isDryRun);
        if (!isDryRun && !json) {
            out().println("created link " + name);
            noteWithCommand("watch it with: millrace link status " + name);
        }
        return ExitCode.OK;
    }
}
