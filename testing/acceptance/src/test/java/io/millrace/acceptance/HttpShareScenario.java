package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests workers that receive the messages of share groups over HTTP.
@Tag("full")
@Tag("queues")
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no HTTP port")
class HttpShareScenario {

    @Test
    void aMessageIsReleasedWithADelayAndThenAccepted(BrokerProcess broker) {
        var worker = HttpWorker.of(broker, 1);
        worker.write("photo");
        var first = worker.receive(10, 0, "").getFirst();
        assertEquals("photo, delivery 1", HttpWorker.describe(first));
        assertEquals(List.of(), worker.receive(10, 0, ""));
        long releasedNs = System.nanoTime();
        worker.acknowledge(200, "release", first, ", \"delay_ms\": 300");

        var second = worker.receiveOne("");
        assertTrue(System.nanoTime() - releasedNs >= TimeUnit.MILLISECONDS.toNanos(290), "it came too early");
        assertEquals("photo, delivery 2", HttpWorker.describe(second));
        worker.acknowledge(409, "accept", first, "");
        worker.acknowledge(200, "accept", second, "");
        worker.acknowledge(200, "accept", second, "");
        worker.acknowledge(409, "renew", second, "");
        worker.awaitNoLag();
    }

    @Test
    void aLockRunsOutUnlessItIsRenewedAndEachReceiptHasItsResult(BrokerProcess broker) {
        var worker = HttpWorker.of(broker, 1);
        worker.write("slow", "lost");
        var both = worker.receive(2, 60_000, "");
        worker.acknowledge(200, "renew", both.get(0), ", \"lock_ms\": 600000");
        worker.acknowledge(200, "renew", both.get(1), ", \"lock_ms\": 1");
        var brief = worker.post(
                200,
                "receive",
                "{\"topics\": [\"%s\"], \"wait_ms\": 10000, \"lock_ms\": 50}".formatted(worker.topic()));
        assertEquals("lost, delivery 2", HttpWorker.describe(brief.at("/messages/0")));
        assertEquals(50, brief.at("/lock_ms").asInt());
        var third = worker.receive(1, 10_000, "").getFirst();
        assertEquals("lost, delivery 3", HttpWorker.describe(third));

        var garbled = JsonNodeFactory.instance.objectNode().put("receipt", "nonsense");
        assertEquals(
                List.of(409, 400, 200, 200),
                worker.acknowledgeAll(207, "reject", List.of(both.get(1), garbled, both.get(0), both.get(0))));
        assertEquals(List.of(200), worker.acknowledgeAll(200, "accept", List.of(third)));
        worker.awaitNoLag();
        assertEquals(
                List.of("slow"),
                worker.api().get("topics/dlq." + worker.group() + "/messages").findValuesAsText("value"));
    }

    @Test
    void aGroupThatForbidsRenewalsSaysSo(BrokerProcess broker) {
        var worker = HttpWorker.of(broker, 1);
        TestTopics.setGroupConfig(broker, worker.group(), "share.renew.acknowledge.enable", "false");
        worker.write("photo");
        var message = worker.receiveOne("");
        var detail = worker.acknowledge(409, "renew", message, "").at("/detail").asText();
        assertTrue(detail.contains("share.renew.acknowledge.enable"), detail);
        worker.acknowledge(200, "accept", message, "");
    }

    @Test
    void aKafkaClientAndAWorkerShareTheMessages(BrokerProcess broker) {
        var worker = HttpWorker.of(broker, 1);
        worker.write("first", "second");
        var held = worker.receiveOne("");
        try (var member = ShareMembers.join(broker, worker.group(), worker.topic())) {
            assertEquals(
                    List.of("second"),
                    ShareMembers.poll(member, 1).stream()
                            .map(ConsumerRecord::value)
                            .toList());
            assertEquals(
                    2,
                    worker.api()
                            .get("consumer-groups/" + worker.group())
                            .at("/members")
                            .size());
            worker.acknowledge(200, "release", held, "");
            assertEquals(
                    Optional.of((short) 2),
                    ShareMembers.poll(member, 1).getFirst().deliveryCount());
            member.commitSync();
        }
        worker.awaitNoLag();
        var reset = "{\"topic\": \"%s\", \"to\": \"earliest\"}".formatted(worker.topic());
        assertEquals(List.of(), worker.receive(1, 0, ""));
        worker.api().expect(409, "POST", "consumer-groups/" + worker.group() + "/offsets/reset", reset);
    }

    @Test
    void aWorkerThatHasDisconnectedUsesUpNoDelivery(BrokerProcess broker) throws IOException {
        var worker = HttpWorker.of(broker, 1);
        var uri = broker.httpUri("/api/v1/share-groups/" + worker.group() + "/receive");
        var body = "{\"topics\": [\"%s\"], \"wait_ms\": 300000}".formatted(worker.topic());
        try (var socket = new Socket(uri.getHost(), uri.getPort())) {
            socket.setSoTimeout(60_000);
            var request = "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
                    .formatted(uri.getPath(), body.length(), body);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            socket.shutdownOutput();
            var response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertTrue(response.endsWith("{\"messages\":[]}\n"), response);
        }
        worker.write("photo");
        assertEquals("photo, delivery 1", HttpWorker.describe(worker.receiveOne("")));
    }

    @Test
    void aWorkerFollowsNewPartitionsAndATopicThatIsCreatedAgain(BrokerProcess broker) {
        var api = HttpApi.of(broker);
        var name = TestTopics.create(broker, "jobs", 1);
        var worker = new HttpWorker(api, name, name);
        assertEquals(
                0,
                worker.post(200, "receive", "{\"wait_ms\": 0}").at("/messages").size());
        api.expect(200, "PATCH", "topics/" + name, "{\"num_partitions\": 2}");
        api.expect(201, "POST", "topics/" + name + "/messages", "{\"value\": \"old\", \"partition\": 1}");
        var old = worker.receiveOne("");

        api.expect(200, "DELETE", "topics/" + name, "");
        worker.post(404, "receive", "");
        api.expect(201, "POST", "topics", "{\"name\": \"%s\", \"num_partitions\": 2}".formatted(name));
        api.expect(201, "POST", "topics/" + name + "/messages", "{\"value\": \"new\", \"partition\": 1}");
        assertEquals("new, delivery 1", HttpWorker.describe(worker.receiveOne("")));
        worker.acknowledge(404, "accept", old, "");
    }

    @Test
    void largeCompressedAndBinaryMessagesOfATopicAndAViewArrive(BrokerProcess broker) {
        var worker = HttpWorker.of(broker, 1);
        var large = "x".repeat(200_000);
        try (var producer = ShareMembers.producer(broker, "compression.type", "gzip", "batch.size", "1000000")) {
            for (int i = 0; i < 4; i++) {
                var _ = producer.send(new ProducerRecord<>(worker.topic(), large));
            }
        }
        var source = TestTopics.create(broker, "orders", 1);
        var view = source + ".eu";
        ViewScenario.createView(broker, source);
        worker.api().expect(201, "POST", "topics/" + source + "/messages", """
                [{"value": "hidden"}, {"value": "/w==", "encoding": "base64", "headers": {"region": "EU"}}]""");

        var messages = new ArrayList<JsonNode>();
        var body = "{\"topics\": [\"%s\", \"%s\"], \"max\": 9, \"decode\": true}".formatted(worker.topic(), view);
        Await.until("five messages", () -> {
            worker.post(200, "receive", body).at("/messages").forEach(messages::add);
            return messages.size() >= 5;
        });
        assertEquals(List.of("/w==", large, large, large, large), HttpWorker.values(messages));
        assertEquals(
                1,
                messages.stream()
                        .filter(message -> message.at("/topic").asText().equals(view))
                        .count());
        worker.acknowledgeAll(200, "accept", messages);
    }

    @Test
    void eachKindOfGroupRefusesTheRoutesOfTheOther(BrokerProcess broker) {
        var worker = HttpWorker.of(broker, 1);
        var read = "topics/" + worker.topic() + "/messages?timeout=0&group_id=";
        assertEquals(List.of(), worker.receive(1, 0, ""));
        var advice = worker.api()
                .expect(409, "GET", read + worker.group(), "")
                .at("/next")
                .asText();
        assertTrue(advice.contains("/api/v1/share-groups/" + worker.group() + "/receive"), advice);

        worker.api().get(read + worker.topic());
        new HttpWorker(worker.api(), worker.topic(), worker.topic()).post(409, "receive", "");
    }

    @Test
    void mistakesAndPagesOfOtherSitesAreRefused(BrokerProcess broker) {
        var worker = HttpWorker.of(broker, 1);
        for (var body : List.of(
                "[]",
                "{\"max\": 0}",
                "{\"max\": 10001}",
                "{\"wait\": 1}",
                "{\"wait_ms\": -1}",
                "{\"lock_ms\": 0}",
                "{\"topics\": []}",
                "{\"topics\": \"jobs\"}",
                "{\"topics\": [1]}",
                "{\"topics\": [\"a\"")) worker.post(400, "receive", body);
        worker.post(413, "receive", " ".repeat(40_000));
        worker.post(404, "receive", "{\"topics\": [\"%s\", \"missing\"]}".formatted(worker.topic()));
        for (var body : List.of(
                "",
                "{}",
                "{\"receipt\": \"\"}",
                "{\"receipts\": [null]}",
                "{\"receipt\": \"a\", \"receipts\": []}",
                "{\"receipts\": [], \"delay_ms\": 1}",
                "{\"receipts\": [%s\"\"]}".formatted("\"\",".repeat(10_000)))) worker.post(400, "accept", body);

        worker.write("photo");
        var page = new HttpWorker(worker.api().with("Origin", "https://example.com"), worker.group(), worker.topic());
        page.post(403, "receive", "");
        var message = worker.receiveOne("");
        page.acknowledge(403, "accept", message, "");
        new HttpWorker(worker.api(), "another", worker.topic()).acknowledge(400, "accept", message, "");
        worker.acknowledge(400, "release", message, ", \"delay_ms\": 43200001");
    }

    @Test
    void theWorkersInTheExamplesAcceptReleaseAndReject(BrokerProcess broker) {
        Programs.find("curl", "curl");
        Programs.find("jq", "jq");
        runExample(broker, Programs.find("python3", "python3"), "worker.py");
        runExample(broker, Programs.find("node", "nodejs"), "worker.mjs");
        runExample(broker, "sh", "worker.sh");
    }

    private static void runExample(BrokerProcess broker, String interpreter, String file) {
        var name = TestTopics.create(broker, "jobs", 1);
        TestTopics.setGroupConfig(broker, name, "share.auto.offset.reset", "earliest");
        TestTopics.setGroupConfig(broker, name, "share.delivery.count.limit", "2");
        var worker = new HttpWorker(HttpApi.of(broker), name, name);
        worker.write("photo 1", "bad", "busy");
        var examples = Millrace.launcher().resolve("../../examples").normalize();
        var node = Map.of("NODE_URL", broker.httpUri("").toString());
        try (var run = ChildProcess.start(file, examples, List.of(interpreter, file, name), node)) {
            var expected = List.of("photo 1, delivery 1", "bad, delivery 1", "busy, delivery 1", "busy, delivery 2");
            run.awaitLines("all deliveries", lines -> lines.size() >= expected.size());
            worker.awaitNoLag();
            assertEquals(expected, run.lines(), run::transcript);
        }
        assertEquals(
                List.of("bad", "busy"),
                worker.api().get("topics/dlq." + name + "/messages").findValuesAsText("value"));
    }
}
