package io.millrace.cli.link;

import io.millrace.cli.command.ExitCode;
import io.millrace.client.link.LinkRequests;
import io.millrace.model.link.LinkRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace link forward`: starts or ends the forwarding of writes.
@Command(
        name = "forward",
        description = "Pass writes to mirrors on to the source, so that clients can move one by one.",
        footer = {
            "",
            "A write is acknowledged when it has been copied back. Transactions are not forwarded.",
            LinkCommand.CHECK_NOTE,
            LinkCommand.STATUS_JSON
        })
final class LinkForward extends NamedLinkCommand {

    @Option(names = "--off", description = "Refuse writes to the mirrors again.")
    private boolean isOff;

    @Override
    int execute(LinkRequests links) throws Exception {
        var link = links.statusAfter(new LinkRequest.Forward(name, !isOff));
        if (!isOff) check(links, new LinkRequest.Check(name));
        var outcome = "link %s %s writes to %s"
                .formatted(
                        name,
                        isOff ? "no longer forwards" : "forwards",
                        link.spec().from());
        printResult(link, outcome);
        return ExitCode.OK;
    }
}
