package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.client.cluster.ClusterState;
import io.millrace.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.jspecify.annotations.Nullable;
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

    /// @param index         the end of its log; null if unknown
    /// @param lastContactMs time since its last contact with the leader; null if there was none
    private record Row(
            int id,
            String role,
            @Nullable Long index,
            @Nullable Long behind,
            @Nullable Long lastContactMs) {}

    @Override
    public int execute() throws Exception {
        var quorum = ClusterState.awaitQuorumIfAllowed(kafka(), connectionOptions.timeout())
                .orElseThrow(() -> CommandException.failed(
                        "the metadata quorum has no leader: more than half of its voters must be up", HINT));
        var rows = rows(quorum);
        if (json) {
            print(Json.object(
                    "leader", quorum.leaderId(),
                    "term", quorum.leaderEpoch(),
                    "committed", quorum.highWatermark(),
                    "nodes",
                            Json.array(
                                    rows,
                                    row -> Json.object(
                                            "id", row.id(),
                                            "role", row.role(),
                                            "index", row.index(),
                                            "behind", row.behind(),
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
            table.addRow(row.id(), row.role(), row.index(), row.behind(), heard);
        }
        print(table);
        return ExitCode.OK;
    }

    private static List<Row> rows(PartitionData quorum) {
        // The leader reports the current time of its own clock as its own last contact.
        long nowMs = quorum.currentVoters().stream()
                .filter(voter -> voter.replicaId() == quorum.leaderId())
                .mapToLong(ReplicaState::lastFetchTimestamp)
                .findFirst()
                .orElse(0);
        var rows = new ArrayList<Row>();
        for (var voter : quorum.currentVoters()) {
            rows.add(row(quorum, voter, voter.replicaId() == quorum.leaderId() ? "leader" : "voter", nowMs));
        }
        for (var observer : quorum.observers()) rows.add(row(quorum, observer, "follower", nowMs));
        rows.sort(Comparator.comparingInt(Row::id));
        return rows;
    }

    private static Row row(PartitionData quorum, ReplicaState replica, String role, long nowMs) {
        boolean isKnown = replica.logEndOffset() >= 0;
        var heard = replica.lastFetchTimestamp();
        return new Row(
                replica.replicaId(),
                role,
                isKnown ? replica.logEndOffset() : null,
                isKnown ? Math.max(0, quorum.highWatermark() - replica.logEndOffset()) : null,
                heard >= 0 ? Math.max(0, nowMs - heard) : null);
    }
}
