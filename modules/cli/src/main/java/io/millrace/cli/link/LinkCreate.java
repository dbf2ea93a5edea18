package io.millrace.cli.link;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.link.LinkDraft;
import io.millrace.client.link.LinkRequests;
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
