package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.client.cluster.ClusterState;
import io.millrace.client.cluster.QuorumReplica;
import io.millrace.json.Json;
import java.time.Duration;
import java.util.Comparator;
import picocli.CommandLine.Command;

/// `millrace cluster quorum`: shows the replication state of the metadata log.
@Command(
        name = "quorum",
        description =
                "Show the leader and voters of the metadata quorum, and how far each node has replicated its log.",
        footer = {
            "",
            "Metadata can change while more than half of the voters are up. BEHIND: committed entries of the metadata",
            "  log that the node has not acknowledged to the leader. HEARD: time since its last contact.",
            "JSON: {\"leader\",\"term\",\"committed\",\"nodes\":[{\"id\",\"role\",\"index\",\"behind\",\"heardMs\"}]}"
        })
final class ClusterQuorum extends AdminCommand {

    /// For commands that show the quorum only as one detail among others.
    static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

    /// What to do about a quorum without a leader.
    static final String HINT = "start the voters that are down; if most are lost permanently, on the machine of a"
            + " node that runs: millrace cluster recover --dry-run";

    @Override
    public int execute() throws Exception {
        var quorum = ClusterState.awaitQuorum(kafka(), connectionOptions.timeout())
                .orElseThrow(() -> CommandException.failed(
                        "the metadata quorum has no leader: more than half of its voters must be up", HINT));
        var rows = QuorumReplica.of(quorum).stream()
                .sorted(Comparator.comparingInt(QuorumReplica::node))
                .toList();
        if (json) {
            print(Json.object(
                    "leader", quorum.leaderId(),
                    "term", quorum.leaderEpoch(),
                    "committed", quorum.highWatermark(),
                    "nodes",
                            Json.array(
                                    rows,
                                    row -> Json.object(
                                            "id", row.node(),
                                            "role", format(row.role()),
                                            "index", row.index(),
                                            "behind", row.lag(),
                                            "heardMs", row.lastContactMs()))));
            return ExitCode.OK;
        }
        out().println("leader     " + quorum.leaderId());
        out().println("term       " + quorum.leaderEpoch());
        out().println("committed  " + quorum.highWatermark());
        out().println("");
        var table = new Table("NODE", "ROLE", "INDEX", "BEHIND", "HEARD");
        for (var row : rows) {
            var heard = row.lastContactMs() == null
                    ? null
                    : DurationFormat.formatSeconds(Duration.ofMillis(row.lastContactMs())) + " ago";
            table.addRow(row.node(), format(row.role()), row.index(), row.lag(), heard);
        }
        print(table);
        return ExitCode.OK;
    }

    private static String format(QuorumReplica.Role role) {
        return switch (role) {
            case CONTROLLER -> "leader";
            case VOTER -> "voter";
            case OBSERVER -> "follower";
        };
    }
}
