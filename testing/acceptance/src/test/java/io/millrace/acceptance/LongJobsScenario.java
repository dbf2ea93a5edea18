package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that workers keep their jobs while nodes are drained and restarted.
@MillraceOnly("Kafka does not store locks")
@Tag("nightly")
@Tag("queues")
class LongJobsScenario {

    private static HttpWorker createQueue(HttpApi api, String name, int replicas) {
        api.expect(201, "POST", "queues", """
        {"name": "%s", "order": "key", "lock_ms": 7200000, "retries": 50, "replication_factor": %d}""".formatted(name, replicas));
        return new HttpWorker(api, name, name);
    }

    private static KafkaShareConsumer<String, String> join(BrokerProcess broker, String queue) {
        return ShareMembers.join(broker, queue, queue, "share.acknowledgement.mode", "explicit");
    }

    @Test
    void locksOutlastARestartAndTheirWorkersCount() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var api = HttpApi.of(broker);
            var worker = createQueue(api, "films", 1);
            worker.write("bad");
            worker.acknowledge(200, "reject", worker.receiveOne(""), ", \"error\": \"no such codec\"");
            worker.write("long");
            var job = worker.receiveOne("");
            worker.write("next", "last");
            var other = createQueue(api, "songs", 1);
            other.write("long");
            try (var member = join(broker, "songs")) {
                ShareMembers.poll(member, 1);
                assertEquals(List.of(), other.receive(1, 200, ""));
                broker.terminate();
                broker.restart();
                assertEquals(List.of(), other.receive(1, 2_000, ""));
            }

            api.expect(409, "DELETE", "queues/films", "");
            api.expect(409, "DELETE", "consumer-groups/films", "");
            assertEquals(1, api.get("queues/films").at("/worker_count").asInt());
            var gauges = Map.of("ready", 2, "in_flight", 1, "dead", 1);
            gauges.forEach((name, value) -> Await.until(
                    "the gauge " + name,
                    () -> metrics(broker)
                            .contains("millrace_queue_%s_records{queue=\"films\"} %d".formatted(name, value))));
            assertEquals(
                    List.of("rejected by a consumer: no such codec"),
                    api.get("topics/dlq.films/messages").findValuesAsText("__dlq.errors.message"));
            worker.acknowledge(200, "accept", job, "");
            api.expect(200, "DELETE", "queues/films", "");
            Await.until("no gauges", () -> !metrics(broker).contains("queue=\"films\""));
        }
    }

    @Test
    void bothKindsOfWorkersFinishTheirJobsAfterADrain() throws IOException {
        try (var broker = BrokerProcess.start(Map.of());
                var _ = broker.join()) {
            var api = HttpApi.of(broker);
            Await.until(
                    "two nodes", () -> api.get("cluster").at("/running_nodes").asInt() == 2);
            var worker = createQueue(api, "films", 2);
            for (int i = 0; i < 2; i++)
                api.expect(201, "POST", "topics/films/messages", "{\"value\": \"long\", \"partition\": 0}");
            Await.until(
                    "two replicas",
                    () -> api.get("topics/films").at("/partitions/0/isr").size() == 2);
            var job = worker.receiveOne("");
            try (var member = join(broker, "films")) {
                var record = ShareMembers.poll(member, 1).getFirst();
                int leader = leader(api);
                api.expect(200, "PATCH", "nodes/" + leader, "{\"drained\": true}");
                Await.until("another leader", () -> leader(api) != leader);

                assertEquals(List.of(), worker.receive(2, 2_000, ""));
                worker.acknowledge(200, "accept", job, "");
                member.acknowledge(record);
                assertEquals(
                        List.of(Optional.empty()),
                        List.copyOf(member.commitSync().values()));
                worker.awaitNoLag();
            }
        }
    }

    private static int leader(HttpApi api) {
        return api.get("topics/films").at("/partitions/0/leader").asInt();
    }

    private static String metrics(BrokerProcess broker) {
        try (var in = broker.httpUri("/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
