package io.millrace.http.rest.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.Call;
import io.millrace.client.KafkaSession;
import io.millrace.client.NodeRequests;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonText;
import io.millrace.metadata.image.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/// `GET /api/v1/metrics/history` and `GET /api/v1/metrics/topics`: what the nodes have measured. Each node keeps its
/// own samples, and the one that is asked collects them.
public final class MetricsRoutes {

    private static final int DESCRIBE_CLUSTER = 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_HOURS = 24;

    /// The requests between nodes: a letter, for the history with the number of hours.
    private static final String HISTORY = "h";

    private static final String TOPICS = "t";

    private final SampledMetrics own;
    private final NodeMetrics others;

    public MetricsRoutes(SampledMetrics own, NodeMetrics others) {
        this.own = own;
        this.others = others;
    }

    /// `GET metrics/history`.
    public RestResponse history(RestRequest request) throws Problem, IOException, InterruptedException {
        return collect(request.kafka(), HISTORY + request.number("hours", 1, 1, MAX_HOURS));
    }

    /// `GET metrics/topics`.
    public RestResponse topics(RestRequest request) throws Problem, IOException, InterruptedException {
        return collect(request.kafka(), TOPICS);
    }

    private RestResponse collect(KafkaSession kafka, String request) throws Problem, IOException, InterruptedException {
        requireDescribe(kafka);
        var active = kafka.image().nodes().stream()
                .filter(Node::isActive)
                .map(Node::id)
                .toList();
        var responses = new ArrayList<String>();
        NodeRequests.sendToAll(active, node -> read(kafka.nodeId(), node, request))
                .forEach((node, response) ->
                        response.ifPresent(json -> responses.add("{\"node\":%d,%s}".formatted(node, json))));
        var json = "[" + String.join(",", responses) + "]";
        return RestResponse.json(
                200, out -> out.startObject().jsonField("nodes", json).endObject());
    }

    private Optional<String> read(int self, int node, String request) throws InterruptedException {
        return node == self
                ? Optional.of(read(request))
                : others.read(node, UTF_8.encode(request))
                        .map(body -> UTF_8.decode(body).toString());
    }

    /// What this node has measured, for another node or for a client.
    public ByteBuffer read(ByteBuffer request) {
        return UTF_8.encode(read(UTF_8.decode(request).toString()));
    }

    /// The fields of a JSON object.
    private String read(String request) {
        return request.startsWith(HISTORY)
                ? history(Duration.ofHours(Integer.parseInt(request.substring(HISTORY.length()))))
                : topics();
    }

    private String history(Duration length) {
        var samples = own.samples(length);
        var json = new StringBuilder("\"end_ms\":")
                .append(System.currentTimeMillis())
                .append(",\"times\":[");
        for (int i = 0; i < samples.size(); i++)
            json.append(i == 0 ? "" : ",").append(samples.get(i).timeMs());
        json.append("],\"series\":{");
        var names = own.series();
        for (int series = 0; series < names.size(); series++) {
            json.append(series == 0 ? "" : ",")
                    .append(JsonText.quote(names.get(series)))
                    .append(":[");
            for (int i = 0; i < samples.size(); i++) {
                float value = samples.get(i).values().get(series);
                json.append(i == 0 ? "" : ",").append(Float.isFinite(value) ? Float.toString(value) : "null");
            }
            json.append(']');
        }
        return json.append('}').toString();
    }

    private String topics() {
        var json = new ArrayList<String>();
        for (var topic : own.traffic())
            json.add("{\"topic\":%s,\"bytes_in_per_second\":%d,\"bytes_out_per_second\":%d}"
                    .formatted(JsonText.quote(topic.topic()), topic.bytesIn(), topic.bytesOut()));
        return "\"topics\":[" + String.join(",", json) + "]";
    }

    /// Metrics name topics and tell about the whole cluster, so they need the right to describe it.
    private static void requireDescribe(KafkaSession kafka) throws Problem, IOException, InterruptedException {
        var response = kafka.send(
                Call.of(new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true))
                        .withVersion(DESCRIBE_CLUSTER),
                TIMEOUT);
        boolean isAllowed =
                Utils.from32BitField(response.clusterAuthorizedOperations()).contains(AclOperation.DESCRIBE.code());
        if (!isAllowed) throw Problem.of(Errors.CLUSTER_AUTHORIZATION_FAILED, Optional.empty(), "the metrics");
    }
}
