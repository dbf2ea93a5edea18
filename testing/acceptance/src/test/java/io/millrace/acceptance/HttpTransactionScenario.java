package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests writing messages and committing offsets in one request.
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no HTTP port")
@Tag("full")
@Tag("http")
class HttpTransactionScenario {

    @Test
    void messagesAndOffsetsAreCommittedTogetherAndOnce(BrokerProcess broker) {
        var api = HttpApi.of(broker);
        var in = TestTopics.create(broker, "orders", 1);
        var out = TestTopics.create(broker, "invoices", 2);
        api.expect(200, "PATCH", "topics/" + out, "{\"config\": {\"max.message.bytes\": 1000}}");
        var group = "consumer-groups/" + in;
        api.expect(201, "POST", "topics/" + in + "/messages", "{\"value\": 1}".repeat(3));
        api.get("topics/%s/messages?group_id=%1$s&auto_commit=false&timeout=30000".formatted(in));

        api.expect(413, "POST", group + "/transactions", body(in, 2, out, "x".repeat(2_000)));
        assertEquals(0, api.get(group + "/offsets").at("/offsets/0/offset").asInt());
        api.expect(201, "POST", group + "/transactions", body(in, 2, out, "once"));
        api.expect(200, "POST", group + "/transactions", body(in, 2, out, "once"));
        api.expect(409, "POST", group + "/transactions", body(in, 1, out, "stale"));
        api.expect(400, "POST", group + "/transactions", body(in, 4, out, "after the end"));

        assertEquals(2, api.get(group + "/offsets").at("/offsets/0/offset").asInt());
        assertEquals(
                List.of("first", "once"),
                api.get("topics/" + out + "/messages").findValuesAsText("value").stream()
                        .sorted()
                        .toList());
    }

    @Test
    void onlyACommittedTransactionLeavesDelayedMessages(BrokerProcess broker) {
        var api = HttpApi.of(broker);
        var in = TestTopics.create(broker, "orders", 1);
        var out = TestTopics.create(broker, "reminders", 2);
        api.expect(
                200,
                "PATCH",
                "topics/" + out,
                "{'config': {'max.message.bytes': 1000, 'delivery.delay': 'on', 'delivery.delay.ms': 3600000}}"
                        .replace('\'', '"'));
        api.expect(201, "POST", "topics/" + in + "/messages", "{\"value\": 1}");
        var path = "consumer-groups/" + in + "/transactions";
        api.expect(413, "POST", path, body(in, 1, out, "x".repeat(2_000)));
        api.expect(201, "POST", path, body(in, 1, out, "second"));
        Await.until(
                "both messages",
                () -> api.get("topics/" + out + "/delayed/messages").findValuesAsText("value").stream()
                        .sorted()
                        .toList()
                        .equals(List.of("first", "second")));
    }

    @Test
    void overlappingTransactionsDoNotMoveAnOffsetBack(BrokerProcess broker) {
        var api = HttpApi.of(broker);
        var in = TestTopics.create(broker, "orders", 3);
        for (int partition = 0; partition < 3; partition++)
            api.expect(
                    201,
                    "POST",
                    "topics/" + in + "/messages",
                    "{\"value\": 1, \"partition\": %d}".formatted(partition).repeat(2));
        var body = """
        {"offsets": {"topic": "%s", "partitions": [{"partition": %d, "offset": 1}, {"partition": 2, "offset": %d}]},
         "messages": [{"topic": "%1$s", "value": "result"}]}""";
        for (int round = 0; round < 10; round++) {
            var group = "consumer-groups/" + in + round;
            var lower = CompletableFuture.supplyAsync(
                    () -> api.send("POST", group + "/transactions", body.formatted(in, 0, 1)));
            Await.until(
                    "the higher offset",
                    () -> api.send("POST", group + "/transactions", body.formatted(in, 1, 2))
                                    .status()
                            < 300);
            assertTrue(
                    List.of(201, 409).contains(lower.join().status()),
                    lower.join().toString());
            assertEquals(
                    "2", api.get(group + "/offsets").findValuesAsText("offset").getLast());
        }
    }

    private static String body(String in, int offset, String out, String value) {
        return """
    {"offsets": {"topic": "%s", "partitions": [{"partition": 0, "offset": %d}]},
     "messages": [{"topic": "%s", "partition": 0, "value": "first"},
                  {"topic": "%3$s", "partition": 1, "value": "%s"}]}""".formatted(in, offset, out, value);
    }
}
