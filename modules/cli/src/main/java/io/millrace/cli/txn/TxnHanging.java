package io.millrace.cli.txn;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace txn hanging`: lists the transactions that no coordinator will end.
@Command(
        name = "hanging",
        description =
                "Find hanging transactions: open in a partition, but unknown to every coordinator, so they never end.",
        footer = {
            "",
            "read_committed consumers cannot read past FIRST. Abort them with: millrace txn abort TOPIC",
            "Exit code 1 if there are any.",
            "JSON: {\"hanging\":[{\"topic\",\"partition\",\"first\",\"producer\",\"epoch\",\"lastWriteMs\"}]}"
        })
final class TxnHanging extends AdminCommand {

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "May be repeated. Default: all, including internal topics.")
    private Set<String> topics = new LinkedHashSet<>();

    @Override
    public int execute() throws Exception {
        // only a leader can describe the producers of a partition
        var partitions = TopicMetadata.partitions(topics());
        partitions.values().removeIf(partition -> !TopicMetadata.hasLeader(partition));
        var hanging = TransactionQueries.hanging(kafka(), List.copyOf(partitions.keySet()));
        int exit = hanging.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
        if (json) {
            print(Json.object("hanging", Json.array(hanging, TransactionQueries::toJson)));
            return exit;
        }
        if (hanging.isEmpty()) {
            note("no hanging transactions; list ongoing ones with: "
                    + context().replaceProgramName("millrace txn list --state ongoing"));
            return exit;
        }
        print(TransactionQueries.toTable(hanging));
        out().flush();
        for (var topic : hanging.stream()
                .map(transaction -> transaction.partition().topic())
                .distinct()
                .toList()) {
            noteWithCommand("abort them with: millrace txn abort " + shellWord(topic));
        }
        return exit;
    }

    private List<MetadataResponseTopic> topics() throws Exception {
        if (topics.isEmpty()) {
            // A view has no producers, and refuses the request for them.
            var views = ViewDefinition.all(kafka());
            return TopicMetadata.all(kafka()).stream()
                    .filter(topic -> !views.containsKey(topic.name()))
                    .toList();
        }
        var descriptions = new ArrayList<MetadataResponseTopic>();
        for (var topic : topics) descriptions.add(TopicQueries.describe(kafka(), topic));
        return descriptions;
    }
}
