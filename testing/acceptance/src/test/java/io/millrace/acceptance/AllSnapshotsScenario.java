package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The whole cluster goes back to a snapshot, while its clients keep running.
@MillraceOnly("Kafka issues the same ids and epochs again")
@Tag("full")
@Tag("disks")
class AllSnapshotsScenario {

    @Test
    void nothingThatClientsRememberIsIssuedAgainOrGoesBack(@TempDir Path snapshot) throws Exception {
        try (var node = BrokerProcess.start(Map.of("transaction.state.log.num.partitions", "1"))) {
            node.run("topic", "create", "orders", "--partitions", "1");
            assertEquals(1, registerSchema(node, "Kept"));
            transactional(node).close();
            node.terminate();
            TempDirectories.copy(node.dataDir(), snapshot);
            node.restart();
            node.restartWith(Map.of());
            assertEquals(2, registerSchema(node, "Lost"), "ordinary restarts skip no schema id");
            try (var running = producer(node, Map.of());
                    var replaced = transactional(node)) {
                send(running, "lost");
                int epoch = lastEpoch(node);
                node.kill9();
                node.restore(snapshot);
                node.restartWithoutWaiting("--set", "cluster.restored=true");
                node.awaitReady();

                try (var added = producer(node, Map.of());
                        var successor = transactional(node)) {
                    send(added, "a");
                    send(added, "b");
                    send(running, "c");
                    replaced.beginTransaction();
                    assertThrows(ExecutionException.class, () -> send(replaced, "fenced"));
                    successor.beginTransaction();
                    send(successor, "d");
                    successor.commitTransaction();
                }
                assertEquals(List.of("a", "b", "c", "d"), node.values("orders"));
                assertTrue(lastEpoch(node) > epoch);
                assertTrue(registerSchema(node, "New") > 10_000);
                replaced.close(Duration.ZERO);
            }
        }
    }

    static int registerSchema(BrokerProcess node, String name) throws IOException, InterruptedException {
        var body = """
                {"schema": "{\\"type\\": \\"record\\", \\"name\\": \\"%s\\", \\"fields\\": []}"}""".formatted(name);
        var request = HttpRequest.newBuilder(node.httpUri("/subjects/" + name + "/versions"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        try (var http = HttpClient.newHttpClient()) {
            var response = http.send(request.build(), BodyHandlers.ofString());
            return new ObjectMapper().readTree(response.body()).required("id").asInt();
        }
    }

    private static int lastEpoch(BrokerProcess node) {
        return TestTopics.readAll(node.bootstrap(), "orders")
                .getLast()
                .leaderEpoch()
                .orElseThrow();
    }

    private static KafkaProducer<String, String> transactional(BrokerProcess node) {
        var producer = producer(node, Map.of("transactional.id", "payments"));
        producer.initTransactions();
        return producer;
    }

    private static KafkaProducer<String, String> producer(BrokerProcess node, Map<String, String> more) {
        var settings = new HashMap<String, Object>(more);
        settings.put("bootstrap.servers", node.bootstrap());
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void send(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.send(new ProducerRecord<>("orders", value)).get();
    }
}
