package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests the search for messages over HTTP.
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no HTTP port")
@Tag("full")
@Tag("http")
class HttpSearchScenario {

    private static final int IN_BUSY_PARTITION = 450;
    private static final int IN_OTHER_PARTITION = 30;
    private static final long FIRST_MS = System.currentTimeMillis() - 3_600_000;

    private record Found(long timestamp, String place) {}

    /// A partition with much traffic, one with little in the same time, and an empty one.
    private static String createTopic(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "searched", 3);
        var messages = new StringBuilder();
        for (int i = 0; i < IN_BUSY_PARTITION; i++) messages.append(message(0, FIRST_MS + 2L * i, "busy " + i));
        for (int i = 0; i < IN_OTHER_PARTITION; i++) messages.append(message(1, FIRST_MS + 31L * i, "other " + i));
        HttpApi.of(broker).expect(201, "POST", "topics/" + topic + "/messages", messages.toString());
        return topic;
    }

    private static String message(int partition, long timestamp, String value) {
        return "{\"partition\": %d, \"timestamp\": %d, \"value\": \"%s\", \"headers\": {\"region\": \"EU\"}}\n"
                .formatted(partition, timestamp, value);
    }

    private static String offsets(JsonNode response) {
        var offsets = new StringJoiner(",");
        response.at("/next_offsets")
                .properties()
                .forEach(each ->
                        offsets.add(each.getKey() + ":" + each.getValue().asLong()));
        return offsets.toString();
    }

    /// All pages of a search.
    private static List<Found> search(BrokerProcess broker, String topic, String query) {
        var found = new ArrayList<Found>();
        var next = "";
        while (true) {
            var page = HttpApi.of(broker)
                    .get("topics/%s/search?max=40%s%s"
                            .formatted(topic, query, next.isEmpty() ? "" : "&offset=" + next));
            for (var message : page.at("/messages"))
                found.add(new Found(
                        message.at("/timestamp").asLong(), message.at("/partition") + ":" + message.at("/offset")));
            if (page.at("/complete").asBoolean()) return found;
            assertTrue(!offsets(page).equals(next), "the search does not go on");
            next = offsets(page);
        }
    }

    @Test
    void messagesOfAllPartitionsComeInTheOrderOfTheirTime(BrokerProcess broker) {
        var topic = createTopic(broker);
        var newestFirst = search(broker, topic, "");
        assertEquals(IN_BUSY_PARTITION + IN_OTHER_PARTITION, newestFirst.size());
        assertEquals(newestFirst.size(), new HashSet<>(newestFirst).size());
        assertEquals(
                newestFirst.stream()
                        .sorted(Comparator.comparingLong(Found::timestamp).reversed())
                        .map(Found::timestamp)
                        .toList(),
                newestFirst.stream().map(Found::timestamp).toList());
        var oldestFirst = search(broker, topic, "&order=oldest");
        assertEquals(
                newestFirst.reversed().stream().map(Found::timestamp).toList(),
                oldestFirst.stream().map(Found::timestamp).toList());
    }

    @Test
    void aSearchFindsTextsAndTimes(BrokerProcess broker) {
        var topic = createTopic(broker);
        assertEquals(
                List.of("1:7"),
                search(broker, topic, "&text=OTHER%207").stream()
                        .map(Found::place)
                        .toList());
        assertEquals(IN_OTHER_PARTITION, search(broker, topic, "&partition=1").size());
        assertEquals(0, search(broker, topic, "&header=region&header_value=US").size());
        var until = "&since=%d&until=%d".formatted(FIRST_MS + 100, FIRST_MS + 110);
        assertEquals(5, search(broker, topic, until).size());
    }

    @Test
    void valuesWithASchemaAreDecoded(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "decoded", 1);
        var schema = """
                {"schema": "{\\"type\\": \\"record\\", \\"name\\": \\"Order\\", \\"fields\\": [{\\"name\\": \\"id\\", \\"type\\": \\"int\\"}]}"}\
                """;
        var request = HttpRequest.newBuilder(broker.httpUri("/subjects/%s-value/versions".formatted(topic)))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(schema))
                .build();
        int id;
        try (var http = HttpClient.newHttpClient()) {
            var response = http.send(request, BodyHandlers.ofString()).body();
            id = new ObjectMapper().readTree(response).at("/id").asInt();
        }
        // the magic byte, the schema id, and 7 as Avro writes it
        var value =
                ByteBuffer.allocate(6).put((byte) 0).putInt(id).put((byte) 14).array();
        var api = HttpApi.of(broker);
        api.expect(
                201,
                "POST",
                "topics/" + topic + "/messages",
                "{\"value\": \"%s\", \"encoding\": \"base64\"}"
                        .formatted(Base64.getEncoder().encodeToString(value)));
        var found = api.get("topics/" + topic + "/search");
        assertEquals("{\"id\":7}", found.at("/decoded/0:0/value").asText(), found::toString);
        var received = new HttpWorker(api, ShareMembers.group(broker), topic).receiveOne(", \"decode\": true");
        assertEquals("{\"id\":7}", received.at("/decoded/value").asText(), received::toString);
        var read = api.get("topics/" + topic + "/messages?decode=true");
        assertEquals(found.at("/decoded"), read.at("/decoded"));
        for (var query : List.of("&text=7", "&field=id=7"))
            assertEquals(1, search(broker, topic, query).size(), query);
        assertEquals(List.of(), search(broker, topic, "&field=id=8"));
    }

    @Test
    void aLongKeyAndAFieldMeanTheSameInSearchAndConsume(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "numbers", 1);
        HttpApi.of(broker).expect(201, "POST", "topics/" + topic + "/messages", """
    {"key": "short", "value": "{no JSON"}
    {"keyBase64": "AAAAAAAAACo=", "value": {"city": "Oslo"}}""");
        for (var query : List.of("&key_as=long&key=42", "&field=city=oslo", "&from_offset=1"))
            assertEquals(
                    List.of("0:1"),
                    search(broker, topic, query).stream().map(Found::place).toList(),
                    query);
        assertEquals(List.of(), search(broker, topic, "&from_offset=99"));
        assertEquals(
                List.of("42 1"),
                Millrace.run(
                        broker.bootstrap(),
                        "consume",
                        topic,
                        "--key-as",
                        "long",
                        "--field",
                        "city=oslo",
                        "--format",
                        "%k %o"));
    }
}
