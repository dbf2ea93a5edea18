package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.cluster.ClusterProblem;
import io.millrace.client.cluster.ClusterState;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.client.cluster.PartitionHealth;
import io.millrace.client.config.ClusterFeatures;
import io.millrace.client.config.ClusterFeatures.ClusterLevels;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.json.Json;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import picocli.CommandLine.Command;

/// `millrace cluster describe`: shows the nodes, the partition health and the feature levels of the cluster.
@Command(
        name = "describe",
        description = "Show the nodes of the cluster, the health of its partitions, and what it would survive.",
        footer = {
            "",
            "LEADS, HOLDS: partitions led and replicated. Offline: no leader. Under-replicated: a replica is not in sync.",
            "The controller is the leader of the metadata quorum. See also: cluster quorum, node list --help.",
            "Survives: all partitions would take writes and keep their records. See docs/operate/zones.md.",
            "JSON: {\"id\",\"controller\",\"voters\":[],",
            "  \"nodes\":[{\"id\",\"host\",\"port\",\"rack\",\"state\",\"fenced\",\"leads\",\"holds\",\"problem\",",
            "    \"cordoned\",\"movesTo\",\"roles\":[]}],",
            "  \"topics\",\"partitions\",\"offline\",\"underReplicated\",\"features\":{},",
            "  \"faultTolerance\":{\"survivesAnyNode\",\"survivesAnyRack\",",
            "    \"risks\":[{\"reason\",\"remedy\",\"nodes\":[],\"racks\":[],\"partitions\",\"topics\":[]}]} or null}"
        })
final class ClusterDescribe extends AdminCommand {

    @Override
    public int execute() throws Exception {
        var id = kafka().send(Call.of(new DescribeClusterRequestData())).clusterId();
        var registered = NodeStatus.all(kafka());
        var quorum = ClusterState.Quorum.WITHOUT_LEADER;
        boolean isQuorumKnown = true;
        try {
            quorum = ClusterState.awaitQuorum(kafka(), ClusterQuorum.SHORT_TIMEOUT)
                    .map(ClusterState.Quorum::of)
                    .orElse(quorum);
        } catch (ClientException refusal) {
            isQuorumKnown = false;
            note("controller and voters are unknown: " + refusal.getMessage());
        }
        var controller = quorum.leader().orElse(null);
        var voters = quorum.voters();
        var features = ClusterFeatures.describe(kafka());
        var topics = TopicMetadata.overview(kafka());
        var health = PartitionHealth.ofMetadata(ClusterState.partitionsOf(topics));
        var nodes = new NodeTable(registered, TopicMetadata.countReplicas(kafka()));
        var tolerance = controller == null ? ToleranceOutput.UNKNOWN : ToleranceOutput.ask(kafka());
        if (json) {
            print(Json.object(
                    "id", id,
                    "controller", controller,
                    "voters", voters,
                    "nodes", nodes.toJson(),
                    "topics", topics.size(),
                    "partitions", ClusterState.countPartitions(topics),
                    "offline", health.offline(),
                    "underReplicated", health.underReplicated(),
                    "features", features.levels(),
                    "faultTolerance", tolerance.toJson()));
        } else {
            printText(id, Objects.toString(controller, isQuorumKnown ? "none" : "unknown"), voters, topics, health);
            features.levels().forEach((name, level) -> out().println("feature     " + name + " " + level));
            tolerance.toLines().forEach(out()::println);
            out().println("");
            print(nodes.toTable());
            out().flush();
            for (var problem : ClusterProblem.causesFirst(registered, topics)) {
                note(problem.detail());
                noteWithCommand("  " + problem.next());
            }
            if (isQuorumKnown && controller == null && registered.stream().noneMatch(NodeStatus::isCutOff))
                noteWithCommand("there is no controller: " + ClusterQuorum.HINT);
            if (features.clusterLevels().filter(ClusterLevels::canRise).isPresent())
                noteWithCommand("the upgrade to this release is not finished; see: millrace cluster upgrade --dry-run");
        }
        return ExitCode.OK;
    }

    private void printText(
            String id,
            String controller,
            List<Integer> voters,
            List<MetadataResponseTopic> topics,
            PartitionHealth health) {
        out().println("cluster     " + id);
        out().println("controller  " + controller);
        out().println("voters      " + TopicQueries.formatIds(voters));
        out().println("topics      " + topics.size());
        out().println("partitions  %d (%d offline, %d under-replicated)"
                .formatted(ClusterState.countPartitions(topics), health.offline(), health.underReplicated()));
    }
}
