package io.millrace.http.rest.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.KafkaSession;
import io.millrace.client.NodeRequests;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonText;
import io.millrace.metadata.image.Node;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// `GET /api/v1/metrics/history` and `GET /api/v1/metrics/topics`: what the nodes have measured. Each node keeps its
/// own samples, and the one that is asked collects them.
public final class MetricsRoutes {

    private static final int MAX_HOURS = 24;

    /// The requests between nodes: a letter, for the history with the number of hours. See also [FlowQuery].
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
        // metrics name topics and tell about the whole cluster
        PermissionCheck.require(kafka, List.of(Permission.onCluster(Operation.DESCRIBE)));
        var serving = kafka.image().nodes().stream()
                .filter(Node::isServing)
                .map(Node::id)
                .toList();
        var responses = new ArrayList<String>();
        NodeRequests.sendToAll(serving, node -> read(kafka.nodeId(), node, request))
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
        var text = UTF_8.decode(request).toString();
        return FlowQuery.isQuery(text) ? new FlowQuery(text).answer(own.flows()).encode() : UTF_8.encode(read(text));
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
}
