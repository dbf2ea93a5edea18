package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests the HTTP endpoint for operators: health checks, and metrics that reflect the requests of clients.
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no HTTP port")
@Tag("full")
@Tag("http")
@Weight(2)
class MonitoringScenario {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @Test
    void aRunningBrokerIsLiveAndReady(BrokerProcess broker) throws Exception {
        assertEquals(200, get(broker, "/health/live").statusCode());
        assertEquals(200, get(broker, "/health/ready").statusCode());
        assertEquals(404, get(broker, "/no/such/page").statusCode());
    }

    @Test
    void metricsAreInPrometheusForm(BrokerProcess broker) throws Exception {
        var response = get(broker, "/metrics");
        assertEquals(200, response.statusCode());
        assertTrue(response.headers().firstValue("content-type").orElse("").startsWith("text/plain"));
        for (var line : response.body().lines().toList()) {
            assertTrue(
                    line.startsWith("# ") || line.matches("[a-zA-Z_:][a-zA-Z0-9_:]*(\\{.*})? \\S+"),
                    () -> "not a metric: " + line);
        }
        for (var name : List.of("jvm_memory_used_bytes", "jvm_threads_current", "jvm_gc_collection_seconds_count")) {
            assertTrue(response.body().contains("\n" + name), name);
        }
    }

    @Test
    void requestsAreCountedAndTimedByApi(BrokerProcess broker) throws Exception {
        double before = sum(metrics(broker), "millrace_requests_total", "api=\"ListGroups\"");
        try (var admin = TestTopics.admin(broker)) {
            for (int i = 0; i < 5; i++) {
                var _ = TestTopics.get(admin.listGroups().all());
            }
        }
        var after = metrics(broker);
        assertTrue(sum(after, "millrace_requests_total", "api=\"ListGroups\"") >= before + 5, "requests");
        assertTrue(sum(after, "millrace_request_seconds_count", "api=\"ListGroups\"") >= 5, "latencies");
        assertTrue(sum(after, "millrace_request_seconds_bucket", "api=\"Produce\"") >= 0, "buckets");
    }

    @Test
    void bytesOfATopicAreCountedBothWays(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "watched", 1);
        try (var rpc = RawConnection.connect(broker)) {
            assertEquals(
                    0,
                    BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("x".repeat(100_000)))
                            .errorCode());
        }
        assertEquals(1, TestTopics.readAll(broker, topic).size());
        var label = "topic=\"" + topic + "\"";
        var now = metrics(broker);
        for (var name : List.of("millrace_topic_bytes_in_total", "millrace_topic_bytes_out_total")) {
            double bytes = sum(now, name, label);
            assertTrue(bytes >= 100_000 && bytes < 110_000, name + " " + bytes);
        }
        double size = sum(now, "millrace_log_size_bytes", label);
        assertTrue(size >= 100_000 && size < 110_000, "log size " + size);
    }

    @Test
    void messagesAreCountedWithoutTransactionMarkers(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "counted", 1);
        try (var producer = ShareMembers.producer(broker, "transactional.id", topic, "compression.type", "gzip")) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < 7; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, "x"));
            }
            producer.commitTransaction();
        }
        assertEquals(7, sum(metrics(broker), "millrace_topic_messages_in_total", topic));
    }

    @Test
    void theLeaderCountsAReplicaThatLeavesAndJoinsTheIsr() throws IOException {
        try (var cluster = Cluster.start(2);
                var admin = TestTopics.admin(cluster.bootstrap())) {
            TestTopics.get(admin.createTopics(List.of(new NewTopic("copied", Map.of(0, List.of(1, 2)))))
                    .all());
            HttpApi.of(cluster, 1).expect(201, "POST", "topics/copied/messages", "{\"value\": 1}");
            var leader = cluster.httpUri(1, "/metrics");
            cluster.kill9(2);
            Await.until("a shrink", () -> isrChanges(leader, "shrinks") == isrChanges(leader, "expands") + 1);
            cluster.restart(2);
            Await.until("an expansion", () -> isrChanges(leader, "shrinks") == isrChanges(leader, "expands"));
            assertEquals(0, isrChanges(cluster.httpUri(2, "/metrics"), "expands"));
        }
    }

    private static double isrChanges(URI metrics, String kind) throws IOException {
        return sum(get(metrics).body(), "millrace_isr_" + kind + "_total", "");
    }

    @Test
    void theLagOfAGroupIsReportedInRecordsAndSeconds(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "lagging", 1);
        var group = TestTopics.uniqueName("laggards");
        try (var rpc = RawConnection.connect(broker);
                var admin = TestTopics.admin(broker)) {
            assertEquals(
                    0,
                    BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("a", "b", "c", "d"))
                            .errorCode());
            var committed = Map.of(new TopicPartition(topic, 0), GroupAdminScenario.committedOffset(1));
            TestTopics.get(admin.alterConsumerGroupOffsets(group, committed).all());
        }
        var label = "group=\"" + group + "\"";
        Await.until(
                "a lag of three records",
                () -> value(broker, "millrace_group_lag_records", label).equals(OptionalDouble.of(3)));
        Await.until(
                "a lag of some time",
                () -> value(broker, "millrace_group_lag_seconds", label).orElse(0) > 0);
    }

    /// Only one node coordinates the group, and only one has each partition.
    @Test
    void theLagIncludesPartitionsOnOtherNodes() {
        var serializer = new StringSerializer();
        try (var cluster = Cluster.start(2);
                var admin = TestTopics.admin(cluster.bootstrap());
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()), serializer, serializer)) {
            var topic = new NewTopic("spread", Map.of(0, List.of(1), 1, List.of(2)));
            TestTopics.get(admin.createTopics(List.of(topic)).all());
            var committed = new HashMap<TopicPartition, OffsetAndMetadata>();
            for (int partition = 0; partition < 2; partition++) {
                var _ = producer.send(new ProducerRecord<>("spread", partition, "", "x"));
                committed.put(new TopicPartition("spread", partition), GroupAdminScenario.committedOffset(0));
            }
            producer.flush();
            TestTopics.get(admin.alterConsumerGroupOffsets("g", committed).all());
            Await.until("a lag of one record in each partition", () -> {
                double lag = 0;
                for (int node = 1; node <= 2; node++)
                    lag += sum(
                            get(cluster.httpUri(node, "/metrics")).body(), "millrace_group_lag_records", "group=\"g\"");
                return lag == 2;
            });
        }
    }

    @Test
    void eachKindOfClientStateReportsItsUsage(BrokerProcess broker) throws Exception {
        for (var kind : List.of(
                "producers",
                "transactional_ids",
                "groups",
                "group_members",
                "share_states",
                "fetch_sessions",
                "share_sessions",
                "quota_entities",
                "metric_series"))
            assertTrue(value(broker, "millrace_client_state_used_percent", kind).isPresent(), kind);
    }

    @Test
    void theLagOfAShareGroupIsReported(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "queue", 1);
        var group = TestTopics.uniqueName("workers");
        try (var rpc = RawConnection.connect(broker);
                var admin = TestTopics.admin(broker)) {
            BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("a", "b", "c", "d"));
            TestTopics.get(admin.alterShareGroupOffsets(group, Map.of(new TopicPartition(topic, 0), 1L))
                    .all());
        }
        Await.until(
                "a lag of three records",
                () -> value(broker, "millrace_group_lag_records", "group=\"" + group + "\"")
                        .equals(OptionalDouble.of(3)));
    }

    @Test
    void errorsAreCounted(BrokerProcess broker) throws Exception {
        double before = sum(metrics(broker), "millrace_request_errors_total", "");
        try (var rpc = RawConnection.connect(broker)) {
            assertEquals(
                    3,
                    BatchRequests.send(rpc, "no-such-topic", 0, BatchRequests.uncompressed("x"))
                            .errorCode());
        }
        assertTrue(sum(metrics(broker), "millrace_request_errors_total", "") > before);
    }

    /// There is a value for every panel once clients have written, read and committed, and one has made a mistake.
    @Test
    void theDashboardAndTheJmxTableNameMetricsThatExist(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "drawn", 1);
        try (var rpc = RawConnection.connect(broker);
                var admin = TestTopics.admin(broker)) {
            BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("a"));
            BatchRequests.send(rpc, "no-such-topic", 0, BatchRequests.uncompressed("a"));
            var committed = Map.of(new TopicPartition(topic, 0), GroupAdminScenario.committedOffset(0));
            TestTopics.get(admin.alterConsumerGroupOffsets(TestTopics.uniqueName("painters"), committed)
                    .all());
        }
        var docs = Path.of("..", "..", "docs");
        var jmxTable = Files.readString(docs.resolve("reference/metrics.md"))
                .split("## From Kafka's JMX metrics", -1)[1]
                .split("\n## ", -1)[0];
        var named = Pattern.compile("\\b(millrace|jvm|process)_[a-z_]+")
                .matcher(Files.readString(docs.resolve("dashboard.json")) + jmxTable)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
        // LinkScenario checks these, since they need a second cluster
        named.removeIf(name -> name.startsWith("millrace_link_"));
        assertTrue(named.size() > 20, named.toString());
        Await.until("a value of each of " + named, () -> {
            var now = metrics(broker);
            return named.stream().allMatch(name -> now.contains("\n" + name + "{") || now.contains("\n" + name + " "));
        });
    }

    @Test
    void metricsOfADeletedTopicAreRemoved(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "forgotten", 1);
        try (var rpc = RawConnection.connect(broker);
                var admin = TestTopics.admin(broker)) {
            assertEquals(
                    0,
                    BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("x"))
                            .errorCode());
            assertTrue(metrics(broker).contains(topic));
            TestTopics.get(admin.deleteTopics(List.of(topic)).all());
        }
        Await.until("metrics without the topic", () -> !metrics(broker).contains("topic=\"" + topic + "\""));
        assertFalse(metrics(broker).isEmpty());
    }

    private static HttpResponse<String> get(BrokerProcess broker, String path) throws IOException {
        return get(broker.httpUri(path));
    }

    private static HttpResponse<String> get(URI uri) throws IOException {
        try {
            var request =
                    HttpRequest.newBuilder(uri).timeout(Await.DEFAULT_TIMEOUT).build();
            return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String metrics(BrokerProcess broker) throws IOException {
        return get(broker, "/metrics").body();
    }

    private static OptionalDouble value(BrokerProcess broker, String name, String label) throws IOException {
        return metrics(broker)
                .lines()
                .filter(line -> line.startsWith(name + "{") && line.contains(label))
                .mapToDouble(MonitoringScenario::number)
                .findFirst();
    }

    private static double sum(String metrics, String name, String label) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
                .filter(line -> line.contains(label))
                .mapToDouble(MonitoringScenario::number)
                .sum();
    }

    private static double number(String line) {
        return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
    }
}
