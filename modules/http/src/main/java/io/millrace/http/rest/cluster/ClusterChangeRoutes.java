package io.millrace.http.rest.cluster;

import io.millrace.client.Failure;
import io.millrace.client.cluster.NodeChanges;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.client.cluster.RaiseLevel;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// `PATCH /api/v1/cluster` and `PATCH /api/v1/nodes/{node}`: finishes an upgrade, and lets a node lead partitions or
/// not.
public final class ClusterChangeRoutes {

    private ClusterChangeRoutes() {}

    /// Raises the feature level. Nodes cannot return to an older release then.
    public static RestResponse changeCluster(RestRequest request) throws Problem, IOException, InterruptedException {
        int level = RequestJson.parse(request.body().array(), "for example {\"feature_level\": 10}", json -> {
            if (!"feature_level".equals(json.nextField())) throw json.invalid("the feature_level is missing");
            int wanted = (int) json.number(Short.MAX_VALUE);
            if (json.nextField() != null) throw json.unknownField();
            return wanted;
        });
        return DryRun.run(
                request, Plan.of(new RaiseLevel(level)), _ -> RestResponse.ofTree(200, Map.of("feature_level", level)));
    }

    /// Drains a node, or ends that.
    public static RestResponse changeNode(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var nodes = NodeStatus.all(kafka);
        var node = find(nodes, request.parameter("node"));
        boolean isDrained = RequestJson.parse(request.body().array(), "for example {\"drained\": false}", json -> {
            if (!"drained".equals(json.nextField())) throw json.invalid("drained is missing");
            boolean wanted = json.flag();
            if (json.nextField() != null) throw json.unknownField();
            return wanted;
        });
        var plan = isDrained ? NodeChanges.drain(node, nodes) : NodeChanges.undrain(node, TopicMetadata.all(kafka));
        return DryRun.run(
                request, plan, _ -> RestResponse.ofTree(200, Json.object("id", node.id(), "drained", isDrained)));
    }

    private static NodeStatus find(List<NodeStatus> nodes, String id) throws Problem {
        for (var node : nodes) if (id.equals(Integer.toString(node.id()))) return node;
        throw Problem.of(new Failure.NoSuchNode(id, List.of()));
    }
}
