package io.millrace.http.rest.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;

import io.millrace.client.KafkaSession;
import io.millrace.client.NodeRequests;
import io.millrace.client.UnansweredException;
import io.millrace.client.group.GroupCatalog;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.http.flow.ClusterFlows;
import io.millrace.http.flow.Flow;
import io.millrace.http.flow.FlowHistory;
import io.millrace.http.flow.FlowKey;
import io.millrace.http.flow.FlowReport;
import io.millrace.http.flow.Trend;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonOutput;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.Topic;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.IntToDoubleFunction;
import java.util.function.Predicate;

/// The records that go into and out of topics and groups, and their backlog: now, and in the last hour. A figure
/// includes only the topics and groups that the user may describe.
public final class FlowRoutes {

    /// The history of a topic names so many groups: those that are furthest behind.
    private static final int MAX_GROUPS_OF_TOPIC = 6;

    private final SampledMetrics own;
    private final NodeMetrics others;

    public FlowRoutes(MetricsSources sources) {
        this.own = sources.own();
        this.others = sources.others();
    }

    /// `GET metrics/rates`: the present figures of all topics and groups.
    public RestResponse rates(RestRequest request) throws IOException, InterruptedException {
        var kafka = request.kafka();
        var topics = visibleTopics(kafka);
        var catalog = GroupCatalog.readAvailable(kafka);
        var groups = catalog.describable(kafka);
        var inTopics = isIn(topics);
        var flows = collect(kafka, FlowQuery.recent(), catalog.silentNodes(), inTopics.and(isOf(groups)));
        boolean seesAllTopics = seesAll(kafka, topics);
        return RestResponse.json(200, out -> {
            out.startObject().startArray("topics");
            for (var topic : topics)
                writeTopic(topic.name(), ofTopic(kafka, flows, topic), out.startObject())
                        .endObject();
            out.endArray().startArray("groups");
            for (var group : groups)
                writeGroup(flows.group(group, seesAllTopics), out.startObject()).endObject();
            out.endArray().field("missing_nodes", flows.missingNodes()).endObject();
        });
    }

    /// `GET topics/{topic}/history`.
    public RestResponse topic(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var id = TopicMetadata.require(kafka, request.parameter("topic")).topicId();
        var topic = kafka.image()
                .readableTopic(id)
                .orElseThrow(() -> new UnansweredException("the topic was deleted a moment ago"));
        var catalog = GroupCatalog.readAvailable(kafka);
        var flows = collect(kafka, FlowQuery.ofTopic(id), catalog.silentNodes(), isOf(catalog.describable(kafka)));
        var found = ofTopic(kafka, flows, topic);
        return RestResponse.json(200, out -> {
            writeTopic(topic.name(), found, out.startObject());
            startSeries(flows, found.flow(), found.isCut(), out)
                    .jsonField("bytes_in", series(found.bytesIn(), flows.length()))
                    .jsonField("bytes_out", series(found.bytesOut(), flows.length()))
                    .endObject()
                    .startArray("groups");
            for (var group : found.groups()
                    .subList(0, Math.min(MAX_GROUPS_OF_TOPIC, found.groups().size())))
                writeGroup(group, out.startObject())
                        .jsonField("backlogs", series(group.flow().backlog(), flows.length()))
                        .endObject();
            out.endArray().endObject();
        });
    }

    /// `GET consumer-groups/{group}/history`, also for a queue.
    public RestResponse group(RestRequest request) throws IOException, InterruptedException {
        var kafka = request.kafka();
        var group = request.parameter("group");
        PermissionCheck.require(kafka, List.of(Permission.onGroup(Operation.DESCRIBE, group)));
        var topics = visibleTopics(kafka);
        var flows = collect(kafka, FlowQuery.ofGroup(group), List.of(), isIn(topics));
        var found = flows.group(group, seesAll(kafka, topics));
        return RestResponse.json(200, out -> {
            writeGroup(found, out.startObject());
            startSeries(flows, found.flow(), found.isCut(), out).endObject().endObject();
        });
    }

    /// @param ignored nodes that count as silent, because it is not known which groups they have
    private ClusterFlows collect(
            KafkaSession kafka, FlowQuery query, List<Integer> ignored, Predicate<FlowKey> isVisible)
            throws InterruptedException {
        var brokers = kafka.image().brokers();
        var asked = brokers.stream()
                .filter(node -> !node.isFenced() && !ignored.contains(node.id()))
                .map(Node::id)
                .toList();
        var reports = new HashMap<Integer, FlowReport>();
        NodeRequests.sendToAll(asked, node -> read(kafka.nodeId(), node, query))
                .forEach((node, report) -> report.ifPresent(found -> reports.put(node, found)));
        return new ClusterFlows(
                reports,
                brokers.stream().map(Node::id).collect(toSet()),
                own.flows().runningBrokers(),
                isVisible);
    }

    private Optional<FlowReport> read(int self, int node, FlowQuery query) throws InterruptedException {
        if (node == self) return Optional.of(query.answer(own.flows()));
        return others.read(node, UTF_8.encode(query.text())).flatMap(FlowReport::decode);
    }

    private static ClusterFlows.OfTopic ofTopic(KafkaSession kafka, ClusterFlows flows, Topic topic) {
        return flows.topic(topic, kafka.image().view(topic.id()).isPresent());
    }

    private static List<Topic> visibleTopics(KafkaSession kafka) throws IOException, InterruptedException {
        return TopicMetadata.overview(kafka).stream()
                .flatMap(topic -> kafka.image().readableTopic(topic.topicId()).stream())
                .toList();
    }

    private static boolean seesAll(KafkaSession kafka, List<Topic> visible) {
        return visible.size() >= kafka.image().readableTopics().size();
    }

    private static Predicate<FlowKey> isIn(Collection<Topic> topics) {
        var ids = topics.stream().map(Topic::id).collect(toSet());
        return key -> ids.contains(key.topic()) || key.topic().equals(FlowKey.OTHER_TOPICS);
    }

    private static Predicate<FlowKey> isOf(Set<String> groups) {
        return key -> key.group() == null || groups.contains(key.group());
    }

    private static JsonOutput writeTopic(String name, ClusterFlows.OfTopic topic, JsonOutput out) {
        return writePresent(topic.flow(), topic.trend(), out.field("topic", name))
                .jsonField("bytes_in_per_second", number(topic.bytesIn().applyAsDouble(0)))
                .jsonField("bytes_out_per_second", number(topic.bytesOut().applyAsDouble(0)));
    }

    private static JsonOutput writeGroup(ClusterFlows.OfGroup group, JsonOutput out) {
        return writePresent(group.flow(), Trend.of(group.flow()), out.field("group_id", group.group()));
    }

    private static JsonOutput writePresent(Flow flow, Trend trend, JsonOutput out) {
        return out.jsonField("in_per_second", number(flow.in().applyAsDouble(0)))
                .jsonField("out_per_second", number(flow.out().applyAsDouble(0)))
                .jsonField("backlog", number(flow.backlog().applyAsDouble(0)))
                .field("trend", trend.direction().label())
                .optionalField("seconds_to_catch_up", trend.secondsToCatchUp());
    }

    private static JsonOutput startSeries(ClusterFlows flows, Flow flow, boolean isCut, JsonOutput out) {
        return out.field("end_ms", System.currentTimeMillis())
                .field("interval_ms", FlowHistory.INTERVAL.toMillis())
                .field("missing_nodes", flows.missingNodes())
                .field("over_budget", isCut)
                .startObject("series")
                .jsonField("in", series(flow.in(), flows.length()))
                .jsonField("out", series(flow.out(), flows.length()))
                .jsonField("backlog", series(flow.backlog(), flows.length()));
    }

    /// The oldest sample first.
    private static String series(IntToDoubleFunction byAge, int length) {
        var json = new StringJoiner(",", "[", "]");
        for (int age = length - 1; age >= 0; age--) json.add(number(byAge.applyAsDouble(age)));
        return json.toString();
    }

    private static String number(double value) {
        if (!Double.isFinite(value)) return "null";
        return BigDecimal.valueOf(value)
                .setScale(2, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }
}
