package io.millrace.cli.link;

import io.millrace.cli.command.ExitCode;
import io.millrace.client.link.LinkDocuments;
import io.millrace.client.link.LinkRequests;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace link status`: shows a link and its mirrors.
@Command(
        name = "status",
        customSynopsis = "millrace link status NAME [OPTION...]",
        description = "Show the lag of a link, and why partitions wait or have stopped.",
        footer = {
            "",
            "The lag is unknown (null in JSON) while the source does not answer, or a topic is not copied.",
            "Exits with 1 if a partition has stopped, or a selected topic cannot be copied.",
            "JSON: {\"name\",\"state\",\"from\",\"sourceClusterId\",\"topics\",\"exclude\",\"prefix\",\"groups\",",
            "  \"excludeGroups\",\"schemas\",\"acls\",\"startMs\",\"bytesPerSecond\",\"bridge\",\"lagRecords\",",
            "  \"lagMs\",\"progress\",\"troubles\":[{\"reason\",\"remedy\"}],\"uncopiedTopics\",\"mirrorCount\",",
            "  \"stoppedPartitions\",\"mirrors\":[{\"topic\",\"sourceTopic\",\"state\",\"savedTopic\",",
            "  \"lagRecords\",\"lagMs\",\"partitions\":[{\"partition\",\"state\",\"copiedEndOffset\",",
            "  \"sourceEndOffset\",\"lastContactMs\",\"lagRecords\",\"lagMs\",\"reason\",\"remedy\",",
            "  \"abortedTransactions\":[{\"producerId\",\"firstOffset\"}]}]}]}"
        })
final class LinkStatusCommand extends NamedLinkCommand {

    @Mixin
    private final TopicSelection topics = new TopicSelection();

    @Option(names = "--all", description = "Show every partition, and do not shorten lists.")
    private boolean showsAll;

    @Override
    int execute(LinkRequests links) throws Exception {
        var link = topics.of(links.describe(name));
        printStatus(link, text -> text.status(link));
        boolean lacksRecords = LinkDocuments.stoppedPartitions(link.mirrors()) > 0
                || !topics.uncopied(link).isEmpty();
        return lacksRecords ? ExitCode.FAILED : ExitCode.OK;
    }

    @Override
    boolean showsAll() {
        return showsAll;
    }
}
