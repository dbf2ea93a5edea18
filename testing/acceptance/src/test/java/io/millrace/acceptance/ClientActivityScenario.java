package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Real clients appear in the list of clients, and their metrics in Prometheus' format and at a collector.
@MillraceOnly("Kafka lists no clients, and needs a plugin for their metrics")
@Tag("full")
@Tag("http")
class ClientActivityScenario {

    private static final Map<String, Metric> COLLECTED = new ConcurrentHashMap<>();

    private static HttpServer collector;
    private static TenantBroker broker;

    @BeforeAll
    static void start() throws IOException {
        var isFirst = new AtomicBoolean(true);
        collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/v1/metrics", exchange -> {
            try (exchange;
                    var body = new GZIPInputStream(exchange.getRequestBody())) {
                var metrics = MetricsData.parseFrom(body)
                        .getResourceMetrics(0)
                        .getScopeMetrics(0)
                        .getMetricsList();
                boolean isAccepted = !isFirst.getAndSet(false)
                        && "a=b".equals(exchange.getRequestHeaders().getFirst("Api-Key"));
                if (isAccepted) metrics.forEach(metric -> COLLECTED.put(metric.getName(), metric));
                exchange.sendResponseHeaders(isAccepted ? 200 : 503, -1);
            }
        });
        collector.start();
        broker = new TenantBroker(Map.of(
                "metrics.otlp.endpoint",
                "http://127.0.0.1:" + collector.getAddress().getPort(),
                "metrics.otlp.headers",
                "Api-Key=a=b",
                "metrics.otlp.interval.ms",
                "1000"));
    }

    @AfterAll
    static void stop() {
        broker.close();
        collector.stop(0);
    }

    private static String scrape() throws IOException {
        try (var page = broker.process.httpUri("/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void subscribedMetricsReachPrometheusAndTheCollector() throws Exception {
        broker.run("topic create measured");
        broker.run("config set --client-metrics obsolete metrics=org.apache.kafka.producer.batch match=client_id=till");
        var outcomes = KafkaCommandRun.run(
                broker.process.bootstrap(),
                List.of(
                        "ClientMetricsCommand --alter --name sent --metrics org.apache.kafka.producer.record.send"
                                + " --interval 200 --match client_id=till",
                        "ClientMetricsCommand --list",
                        "ClientMetricsCommand --delete --name obsolete",
                        "ClientMetricsCommand --describe --name sent"));
        assertTrue(outcomes.stream().allMatch(outcome -> outcome.exitCode() == 0), outcomes::toString);
        assertTrue(outcomes.get(1).lines().containsAll(List.of("obsolete", "sent")), outcomes::toString);
        assertTrue(outcomes.get(3).lines().toString().contains("interval.ms=200"), outcomes::toString);
        var sent = "kafka_client_producer_record_send_total";
        try (var producer = broker.producer("", "client.id=till")) {
            for (int i = 0; i < 3; i++)
                producer.send(new ProducerRecord<>("measured", "x")).get();
            Await.until(
                    "the count is scraped",
                    () -> scrape().contains(sent + "{client_id=\"till\",client_number=\"0\",user=\"ANONYMOUS\"} 3.0"));
            Await.until(
                    "the count is exported",
                    () -> COLLECTED.containsKey(sent)
                            && TestTopics.getValue(COLLECTED, sent)
                                            .getSum()
                                            .getDataPoints(0)
                                            .getAsDouble()
                                    == 3);
            assertFalse(scrape().contains("kafka_client_producer_batch_size_avg"));
            broker.run("config set --broker default client.metrics.enable=true");
            Await.until("all metrics are sent", () -> scrape().contains("kafka_client_producer_batch_size_avg"));
        }
        assertTrue(TestTopics.getValue(COLLECTED, "millrace_otlp_failures_total")
                        .getSum()
                        .getDataPoints(0)
                        .getAsDouble()
                >= 1);
        var histogram = COLLECTED.values().stream()
                .filter(Metric::hasHistogram)
                .findAny()
                .orElseThrow()
                .getHistogram()
                .getDataPoints(0);
        assertEquals(histogram.getExplicitBoundsCount() + 1, histogram.getBucketCountsCount());
    }

    @Test
    void aClientIsListedForThoseWhoMayKnowIt() throws Exception {
        var ann = broker.createUser("ann");
        var bob = broker.createUser("bob");
        broker.run("topic create payroll");
        broker.run("acl allow ann write topic payroll");
        broker.run("quota set producer_byte_rate=10000 --user ann");
        try (var producer = broker.producer("ann", "client.id=clerk")) {
            producer.send(new ProducerRecord<>("payroll", "x".repeat(120_000))).get();
            assertThrows(TopicAuthorizationException.class, () -> producer.partitionsFor("vault"));

            var client = broker.api.get("clients?user=ann").at("/clients/0");
            assertEquals("apache-kafka-java", client.path("software").asText());
            assertEquals("payroll", client.at("/writes/0").asText());
            assertEquals("producer_byte_rate", client.at("/throttling/quota").asText());
            assertTrue(client.path("errors").toString().contains("vault"), client::toString);
            var table = broker.run("client list --topic payroll");
            assertTrue(
                    table.matches("(?s).*clerk +ann +127.0.0.1 +apache-kafka-java .* payroll .*producer_byte_rate.*"),
                    table);
            var all = broker.run("client list");
            assertEquals(
                    1,
                    all.lines().filter(line -> line.startsWith("millrace-cli ")).count(),
                    all);
            assertTrue(broker.run("client list --json").contains("producedBytesPerSecond"));

            assertEquals(
                    "clerk",
                    ann.get("clients?topic=payroll").at("/clients/0/client_id").asText());
            assertFalse(bob.get("clients").toString().contains("clerk"));
            broker.run("acl allow bob describe cluster");
            var seen = bob.get("clients").toString();
            assertTrue(seen.contains("clerk") && !seen.contains("payroll") && !seen.contains("vault"), seen);
            assertEquals(0, bob.get("clients?topic=payroll").path("clients").size());
        }
        Await.until(
                "the client is gone",
                () -> broker.api.get("clients?topic=payroll").path("clients").isEmpty());
        assertTrue(broker.run("client list --all").contains("clerk"));
    }
}
