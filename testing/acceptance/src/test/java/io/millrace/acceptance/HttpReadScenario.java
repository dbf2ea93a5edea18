package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests reading over HTTP: long polls, streams, and members of consumer groups beside a Kafka consumer.
@Tag("full")
@Tag("http")
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no HTTP port")
@Weight(2)
class HttpReadScenario {

    private static final int MESSAGES = 40;
    private static final Pattern VALUE = Pattern.compile("\"value\":(\\d+)");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static String get(URI uri) {
        return send(HttpRequest.newBuilder(uri));
    }

    private static String post(URI uri, String json) {
        return send(HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(json)));
    }

    private static String send(HttpRequest.Builder request) {
        var response = HttpApi.send(request.build());
        assertEquals(2, response.status() / 100, response::toString);
        return response.json().toString();
    }

    private static List<Integer> values(String json) {
        return VALUE.matcher(json)
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .toList();
    }

    private static void produce(URI topic) {
        var messages = new StringBuilder();
        for (int i = 0; i < MESSAGES; i++) messages.append("{\"key\":\"k%d\",\"value\":%d}\n".formatted(i, i));
        assertFalse(post(topic, messages.toString()).contains("\"status\""));
    }

    @Test
    void aLongPollReturnsWhenAMessageIsWritten(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "polled", 2);
        var messages = broker.httpUri("/api/v1/topics/" + topic + "/messages");
        var poll = CompletableFuture.supplyAsync(
                () -> get(URI.create(messages + "?offset=latest&timeout=60000")),
                task -> Thread.ofVirtual().start(task));
        // the poll may start after the first messages
        Await.until("the end of the poll", () -> {
            post(messages, "{\"value\":1}");
            return poll.isDone();
        });
        assertEquals(List.of(1), values(poll.join()));
    }

    @Test
    void theNextPollConfirmsTheMessagesOfThePreviousOne(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "confirmed", 1);
        var messages = broker.httpUri("/api/v1/topics/" + topic + "/messages");
        var offsets = broker.httpUri("/api/v1/consumer-groups/" + topic + "/offsets");
        produce(messages);
        var poll = URI.create(messages + "?group_id=" + topic + "&max=30&timeout=10000");
        assertEquals(30, values(get(poll)).size());
        assertEquals("""
                {"group_id":"%1$s","offsets":[],"uncommitted":[{"topic":"%1$s","partition":0,"end_offset":40,"lag":40,\
                "lag_seconds":0,"high_watermark":40}]}""".formatted(topic), get(offsets).replaceAll("(?<=lag_seconds\":)[\\d.]+", "0"));
        assertEquals(10, values(get(poll)).size());
        assertTrue(get(offsets).contains("\"offset\":30,\"metadata\":\"\",\"end_offset\":40,\"lag\":10"));
        post(offsets, "{\"topic\":\"%s\",\"partitions\":[{\"partition\":0,\"offset\":35}]}".formatted(topic));
        assertTrue(get(offsets).contains("\"lag\":5"));
    }

    @Test
    void aKafkaConsumerAndAnHttpClientShareThePartitions(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "shared", 4);
        var messages = broker.httpUri("/api/v1/topics/" + topic + "/messages");
        var poll = URI.create(messages + "?group_id=" + topic + "&member_id=a&timeout=100");
        var byHttp = new ArrayList<Integer>();
        var byKafka = new ArrayList<Integer>();
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                broker.bootstrap(),
                "group.id",
                topic,
                "group.protocol",
                "consumer",
                "auto.offset.reset",
                "earliest");
        get(poll);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            Await.until("two partitions for each", () -> {
                get(poll);
                consumer.poll(Duration.ofMillis(100));
                return consumer.assignment().size() == 2;
            });
            produce(messages);
            Await.until("all messages", () -> {
                byHttp.addAll(values(get(poll)));
                for (var record : consumer.poll(Duration.ofMillis(100))) byKafka.add(Integer.valueOf(record.value()));
                return byHttp.size() + byKafka.size() >= MESSAGES;
            });
        }
        assertFalse(byHttp.isEmpty() || byKafka.isEmpty(), byHttp + " " + byKafka);
        var all = new TreeSet<>(byHttp);
        all.addAll(byKafka);
        assertEquals(MESSAGES, all.size());
        assertEquals(MESSAGES, byHttp.size() + byKafka.size());
    }

    /// Without that, others would wait for the end of its session.
    @Test
    void aMemberThatLeavesGivesItsPartitionsToOthersAtOnce(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "left", 2);
        var api = HttpApi.of(broker);
        produce(broker.httpUri("/api/v1/topics/" + topic + "/messages"));
        var poll = "topics/%s/messages?group_id=%s&timeout=10000&member_id=".formatted(topic, topic);
        assertEquals(MESSAGES, values(api.get(poll + "first").toString()).size());
        var membership = "consumer-groups/%s/membership".formatted(topic);
        api.expect(400, "DELETE", membership, "");
        api.expect(404, "DELETE", membership + "?member_id=second", "");
        api.with("Cookie", "millrace-member=first").expect(200, "DELETE", membership, "");
        assertEquals(0, api.get("consumer-groups/" + topic).at("/members").size());
        api.expect(404, "DELETE", membership + "?member_id=first", "");

        // it has confirmed what it got
        api.expect(201, "POST", "topics/" + topic + "/messages", "{\"value\":77}");
        assertEquals(List.of(77), values(api.get(poll + "second").toString()));
    }

    /// As behind a load balancer: every request goes to another node, also those for partitions that it does not
    /// lead.
    @Test
    void aMemberMovesToTheNodeThatIsPolled() {
        try (var cluster = Cluster.startWithoutFailover(2)) {
            var messages = "/api/v1/topics/balanced/messages";
            produce(cluster.httpUri(1, messages));
            var values = new ArrayList<Integer>();
            for (int i = 0; values.size() < MESSAGES; i++) {
                var poll = cluster.httpUri(1 + i % 2, messages + "?group_id=g&member_id=a&max=7&timeout=30000");
                values.addAll(values(get(poll)));
            }
            assertEquals(MESSAGES, new TreeSet<>(values).size(), values.toString());
            var group = get(cluster.httpUri(1, "/api/v1/consumer-groups/g"));
            assertEquals(1, group.split("\"member_id\"", -1).length - 1, group);
            for (int node = 1; node <= 2; node++)
                HttpApi.of(cluster, node)
                        .expect(node == 1 ? 200 : 404, "DELETE", "consumer-groups/g/membership?member_id=a", "");

            for (int node = 1; node <= 2; node++) {
                var uri = cluster.httpUri(node, messages + "?offset=latest&timeout=60000");
                var poll = CompletableFuture.supplyAsync(
                        () -> get(uri), task -> Thread.ofVirtual().start(task));
                Await.until("the end of the poll", () -> {
                    post(cluster.httpUri(1, messages), "{\"value\":1}");
                    return poll.isDone();
                });
            }
        }
    }

    @Test
    void aStreamContinuesAfterItsLastEvent(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "streamed", 1);
        var messages = broker.httpUri("/api/v1/topics/" + topic + "/messages");
        produce(messages);
        var request = HttpRequest.newBuilder(messages)
                .header("Accept", "text/event-stream")
                .header("Last-Event-ID", "0:37")
                .build();
        try (var stream = HTTP.send(request, BodyHandlers.ofInputStream()).body()) {
            var text = new StringBuilder();
            while (!text.toString().contains("id: 0:39")) text.append(new String(stream.readNBytes(1), UTF_8));
            assertTrue(text.toString().contains("id: 0:38") && !text.toString().contains("id: 0:37"), text.toString());
        }
    }
}
