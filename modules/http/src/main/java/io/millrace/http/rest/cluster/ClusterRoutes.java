package io.millrace.http.rest.cluster;

import io.millrace.client.cluster.ClusterProblem;
import io.millrace.client.cluster.ClusterState;
import io.millrace.client.cluster.ClusterState.Quorum;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.client.cluster.PartitionHealth;
import io.millrace.client.cluster.ToleranceText;
import io.millrace.client.security.AccessControl;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RemedyFields;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonOutput;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.tolerance.ToleranceReport;
import io.millrace.wire.LogDirStatusField;
import io.millrace.wire.ReplicaCounts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.jspecify.annotations.Nullable;

/// `GET /api/v1/nodes` and `GET /api/v1/cluster`: the nodes, and what is wrong with the cluster.
public final class ClusterRoutes {

    private ClusterRoutes() {}

    /// `GET nodes`: each node with its state and disks.
    public static RestResponse nodes(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var nodes = NodeStatus.all(kafka);
        var counts = TopicMetadata.countReplicas(kafka);
        return RestResponse.json(200, out -> {
            out.startObject().startArray("nodes");
            for (var node : nodes) write(node, counts, out);
            out.endArray().endObject();
        });
    }

    private static void write(NodeStatus node, ReplicaCounts counts, JsonOutput out) {
        out.startObject()
                .field("id", node.id())
                .field("host", node.node().host())
                .field("port", node.node().port())
                .field("rack", node.node().rack())
                .field("state", node.state().format())
                .field("problem", node.problem())
                .field("version", node.version())
                .field("commit", node.commit());
        node.isCordoned()
                .ifPresentOrElse(isCordoned -> out.field("cordoned", isCordoned), () -> out.nullField("cordoned"));
        out.field("moves_to", emptyToNull(node.movesTo()))
                .field("leaders", counts.leads(node.id()))
                .field("replicas", counts.holds(node.id()))
                .startArray("disks");
        for (var disk : node.disks()) write(disk, out);
        out.endArray().startArray("roles");
        node.roles().names().forEach(out::value);
        out.endArray().endObject();
    }

    private static void write(DescribeLogDirsResult disk, JsonOutput out) {
        var status = LogDirStatusField.read(disk);
        out.startObject()
                .field("path", disk.logDir())
                .field("state", status.state().name().toLowerCase(Locale.ROOT))
                .field("problem", emptyToNull(status.reason()))
                .optionalField("total_bytes", known(disk.totalBytes()))
                .optionalField("usable_bytes", known(disk.usableBytes()))
                .endObject();
    }

    private static Optional<Long> known(long bytes) {
        return Optional.of(bytes).filter(value -> value >= 0);
    }

    private static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }

    /// `GET cluster`: counts, and what is wrong.
    ///
    /// @param hasLogins whether some clients of this node log in
    public static RestResponse cluster(RestRequest request, boolean hasLogins)
            throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var cluster = ClusterState.of(kafka);
        var level = kafka.image().level();
        var problems = new ArrayList<>(ClusterProblem.find(cluster, level));
        AccessControl.findProblem(kafka).ifPresent(problems::add);
        var health = PartitionHealth.ofMetadata(ClusterState.partitionsOf(cluster.topics()));
        var tolerance = cluster.quorum().flatMap(Quorum::leader).isPresent()
                ? ClusterState.describeTolerance(kafka)
                : Optional.<ToleranceReport>empty();
        return RestResponse.json(200, out -> {
            out.startObject()
                    .field("cluster_id", kafka.image().clusterId())
                    .field("has_logins", hasLogins)
                    .optionalField("controller", cluster.quorum().flatMap(Quorum::leader))
                    .field("voters", cluster.quorum().map(Quorum::voters).orElse(List.of()))
                    .field("feature_level", level.number())
                    .field("supported_feature_level", ClusterLevel.NEWEST.number())
                    .field("nodes", cluster.nodes().size())
                    .field("running_nodes", cluster.countRunningNodes())
                    .field("topics", cluster.topics().size())
                    .field("partitions", ClusterState.countPartitions(cluster.topics()))
                    .field("offline_partitions", health.offline())
                    .field("under_replicated_partitions", health.underReplicated())
                    .startArray("problems");
            for (var problem : problems) {
                out.startObject()
                        .field("kind", problem.kind().format())
                        .field("summary", problem.summary())
                        .field("detail", problem.detail())
                        .field("next", problem.next());
                RemedyFields.write(problem.remedy(), out);
                out.endObject();
            }
            out.endArray().name("fault_tolerance");
            tolerance.ifPresentOrElse(report -> writeTolerance(report, out), out::nullValue);
            out.endObject();
        });
    }

    private static void writeTolerance(ToleranceReport report, JsonOutput out) {
        out.startObject().field("survives_any_node", report.survivesAnyNode());
        report.survivesAnyRack()
                .ifPresentOrElse(
                        survives -> out.field("survives_any_rack", survives), () -> out.nullField("survives_any_rack"));
        out.startArray("risks");
        for (var risk : report.risks()) {
            out.startObject()
                    .field("reason", risk.reason().format())
                    .field("remedy", risk.remedy().format())
                    .field("nodes", risk.nodes())
                    .startArray("racks");
            risk.racks().forEach(out::value);
            out.endArray().field("partitions", risk.partitions()).startArray("topics");
            risk.topics().forEach(out::value);
            out.endArray()
                    .field("detail", ToleranceText.detail(risk))
                    .field("next", ToleranceText.next(risk))
                    .endObject();
        }
        out.endArray().endObject();
    }
}
