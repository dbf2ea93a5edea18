package io.millrace.cli.link;

import io.millrace.cli.command.ExitCode;
import io.millrace.client.link.LinkDocuments;
import io.millrace.client.link.LinkRequests;
import picocli.CommandLine.Command;

/// `millrace link check`: lists what would differ after the cutover.
@Command(
        name = "check",
        customSynopsis = "millrace link check NAME [OPTION...]",
        description = "List what would differ for clients after the cutover, each with its remedy.",
        footer = {
            "",
            "Changes nothing. Exits with 1 if anything differs, or cannot be checked.",
            "JSON: {\"differences\":[{\"kind\",\"name\",\"reason\",\"remedy\"}]}"
        })
final class LinkCheckCommand extends NamedLinkCommand {

    @Override
    int execute(LinkRequests links) throws Exception {
        var differences = links.check(name);
        if (json) print(LinkDocuments.CAMEL_CASE.check(differences));
        else new LinkText(context(), true).differences(differences);
        return differences.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }
}
