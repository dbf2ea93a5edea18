package io.millrace.cli.txn;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ClusterAdmin;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.TopicDescription;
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
        var hanging = HangingTransactions.find(admin(), HangingTransactions.partitionsWithLeader(topics()));
        int exit = hanging.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
        if (json) {
            print(Json.object("hanging", Json.array(hanging, OpenTransaction::toJson)));
            return exit;
        }
        if (hanging.isEmpty()) {
            note("no hanging transactions; list ongoing ones with: "
                    + context().replaceProgramName("millrace txn list --state ongoing"));
            return exit;
        }
        print(OpenTransaction.toTable(hanging));
        out().flush();
        for (var topic : hanging.stream()
                .map(transaction -> transaction.partition().topic())
                .distinct()
                .toList()) {
            noteWithCommand("abort them with: millrace txn abort " + topic);
        }
        return exit;
    }

    private List<TopicDescription> topics() throws Exception {
        if (topics.isEmpty()) {
            // A view has no producers, and refuses the request for them.
            var views = ViewDefinition.all(ClusterAdmin.kafka(admin()));
            return TopicQueries.describeAll(admin()).stream()
                    .filter(topic -> !views.containsKey(topic.name()))
                    .toList();
        }
        var descriptions = new ArrayList<TopicDescription>();
        for (var topic : topics) descriptions.add(TopicQueries.describe(admin(), topic));
        return descriptions;
    }
}
