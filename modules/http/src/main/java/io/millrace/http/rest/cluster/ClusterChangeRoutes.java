package io.millrace.http.rest.cluster;

import io.millrace.client.Call;
import io.millrace.client.KafkaSession;
import io.millrace.client.config.Setting;
import io.millrace.config.ServerSettings;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKeyCollection;
import org.apache.kafka.common.protocol.Errors;

/// `PATCH /api/v1/cluster` and `PATCH /api/v1/nodes/{node}`: finishes an upgrade, and lets a node lead partitions or
/// not.
public final class ClusterChangeRoutes {

    private static final byte UPGRADE = 1;
    private static final byte PREFERRED = 0;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private ClusterChangeRoutes() {}

    /// Raises the feature level. Nodes cannot return to an older release then.
    public static RestResponse changeCluster(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        int level = RequestJson.parse(request.body().array(), "for example {\"feature_level\": 10}", json -> {
            if (!"feature_level".equals(json.nextField())) throw json.invalid("the feature_level is missing");
            int wanted = (int) json.number(Short.MAX_VALUE);
            if (json.nextField() != null) throw json.unknownField();
            return wanted;
        });
        var update = new FeatureUpdateKey()
                .setFeature(ClusterLevel.FEATURE)
                .setMaxVersionLevel((short) level)
                .setUpgradeType(UPGRADE);
        var response = kafka.send(
                Call.of(new UpdateFeaturesRequestData()
                        .setTimeoutMs((int) TIMEOUT.toMillis())
                        .setFeatureUpdates(
                                new FeatureUpdateKeyCollection(List.of(update).iterator()))),
                TIMEOUT);
        check(response.errorCode(), Optional.ofNullable(response.errorMessage()), "the feature level");
        return RestResponse.json(
                200, out -> out.startObject().field("feature_level", level).endObject());
    }

    /// Drains a node, or ends that.
    public static RestResponse changeNode(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        int node = nodeId(kafka, request.parameter("node"));
        boolean isDrained = RequestJson.parse(request.body().array(), "for example {\"drained\": false}", json -> {
            if (!"drained".equals(json.nextField())) throw json.invalid("drained is missing");
            boolean wanted = json.flag();
            if (json.nextField() != null) throw json.unknownField();
            return wanted;
        });
        var result = Setting.alter(
                kafka,
                ConfigResource.Kind.BROKER,
                Integer.toString(node),
                Collections.singletonMap(ServerSettings.LEADERSHIP_ALLOWED.name(), isDrained ? "false" : null));
        check(result.errorCode(), Optional.ofNullable(result.errorMessage()), "node " + node);
        if (!isDrained) electPreferredLeaders(kafka);
        return RestResponse.json(
                200,
                out -> out.startObject()
                        .field("id", node)
                        .field("drained", isDrained)
                        .endObject());
    }

    private static int nodeId(KafkaSession kafka, String text) throws Problem {
        for (var node : kafka.image().nodes()) if (text.equals(Integer.toString(node.id()))) return node.id();
        throw Problem.of(404, "no such node", "there is no node " + text, "GET /api/v1/nodes lists the nodes");
    }

    /// The cluster would do it within a minute. What cannot be led by the first replica now keeps its leader.
    private static void electPreferredLeaders(KafkaSession kafka) throws Problem, IOException, InterruptedException {
        var response = kafka.send(
                Call.of(new ElectLeadersRequestData()
                        .setElectionType(PREFERRED)
                        .setTopicPartitions(null)
                        .setTimeoutMs((int) TIMEOUT.toMillis())),
                TIMEOUT);
        check(response.errorCode(), Optional.empty(), "the leaders");
    }

    private static void check(short code, Optional<String> message, String what) throws Problem {
        if (code != Errors.NONE.code()) throw Problem.of(Errors.forCode(code), message, what);
    }
}
