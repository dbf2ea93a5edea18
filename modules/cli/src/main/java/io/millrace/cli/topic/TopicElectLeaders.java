package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.PreferredLeaders;
import io.millrace.cli.query.TopicQueries;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace topic elect-leaders [NAME...]`: runs a preferred leader election.
@Command(
        name = "elect-leaders",
        description =
                "Make the preferred replica of each partition its leader again, which balances the load over the nodes.",
        footer = {
            "",
            "Use it after a node was restarted. No records are lost: only in-sync replicas are elected.",
            "Exit code 1 if an election was refused. For a partition without a leader: topic recover-partition",
            "JSON: {\"elected\":[{\"topic\",\"partition\",\"leader\"}],\"refused\":[{\"topic\",\"partition\",\"preferred\",\"why\"}]}"
        })
final class TopicElectLeaders extends AdminCommand {

    @Parameters(paramLabel = "NAME", arity = "0..*", description = "Names of topics. Default: all.")
    private List<String> names = new ArrayList<>();

    @Override
    public int execute(Admin admin) throws Exception {
        var results = PreferredLeaders.elect(admin, topics(admin), _ -> true);
        var refused = results.stream().filter(result -> !result.isElected()).toList();
        var elected = results.stream()
                .filter(PreferredLeaders.ElectionResult::isElected)
                .toList();
        if (json) printJson(elected, refused);
        else printText(elected.size(), refused);
        return refused.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private Collection<TopicDescription> topics(Admin admin) throws Exception {
        if (names.isEmpty()) return TopicQueries.describeAll(admin);
        var topics = new ArrayList<TopicDescription>();
        for (var name : names) topics.add(TopicQueries.describe(admin, name));
        return topics;
    }

    private void printText(int elected, List<PreferredLeaders.ElectionResult> refused) {
        if (elected == 0 && refused.isEmpty()) out().println("every partition is already led by its preferred replica");
        if (elected > 0)
            out().println(CountFormat.format(elected, "partition") + " led by the preferred replica again");
        if (refused.isEmpty()) return;
        var table = new Table("TOPIC", "PARTITION", "NOT YET");
        for (var result : refused)
            table.addRow(result.partition().topic(), result.partition().partition(), result.refusal());
        print(table);
    }

    private void printJson(
            List<PreferredLeaders.ElectionResult> elected, List<PreferredLeaders.ElectionResult> refused) {
        print(Json.object(
                "elected",
                elected.stream()
                        .map(result -> Json.object(
                                "topic", result.partition().topic(),
                                "partition", result.partition().partition(),
                                "leader", result.preferredLeader()))
                        .toList(),
                "refused",
                refused.stream()
                        .map(result -> Json.object(
                                "topic", result.partition().topic(),
                                "partition", result.partition().partition(),
                                "preferred", result.preferredLeader(),
                                "why", result.refusal()))
                        .toList()));
    }
}
