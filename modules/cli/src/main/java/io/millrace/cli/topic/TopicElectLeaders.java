package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.cluster.ElectPreferredLeaders;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public int execute() throws Exception {
        for (var name : names) TopicQueries.describe(kafka(), name);
        var topics = new ArrayList<>(TopicMetadata.all(kafka()));
        if (!names.isEmpty()) topics.removeIf(topic -> !names.contains(topic.name()));
        var election = ElectPreferredLeaders.of(topics, _ -> true);
        if (!dryRun.check(this, election.toPlan())) return ExitCode.OK;
        var refusals = election.elect(kafka());
        var elected = new ArrayList<Object>();
        var refused = new ArrayList<Object>();
        var table = new Table("TOPIC", "PARTITION", "NOT YET");
        election.leaders().forEach((id, node) -> {
            var why = refusals.get(id);
            if (why == null) {
                elected.add(Json.object("topic", id.topic(), "partition", id.partition(), "leader", node));
            } else {
                refused.add(
                        Json.object("topic", id.topic(), "partition", id.partition(), "preferred", node, "why", why));
                table.addRow(id.topic(), id.partition(), why);
            }
        });
        if (json) print(Json.object("elected", elected, "refused", refused));
        else if (!elected.isEmpty())
            out().println(CountFormat.format(elected.size(), "partition") + " led by the preferred replica again");
        else if (refused.isEmpty()) out().println("every partition is already led by its preferred replica");
        if (!json && !refused.isEmpty()) print(table);
        return refused.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }
}
