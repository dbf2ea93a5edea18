package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/// Receives and acknowledges messages of a share group over HTTP.
///
/// @param topic the group consumes it
record HttpWorker(HttpApi api, String group, String topic) {

    /// A worker of a new group that begins with the first message of a new topic.
    static HttpWorker of(BrokerProcess broker, int partitions) {
        return new HttpWorker(
                HttpApi.of(broker), ShareMembers.group(broker), TestTopics.create(broker, "jobs", partitions));
    }

    /// Writes messages with these values.
    void write(String... values) {
        for (var value : values)
            api.expect(201, "POST", "topics/" + topic + "/messages", "{\"value\": \"%s\"}".formatted(value));
    }

    /// Sends a request that must have this status.
    ///
    /// @param action the last part of the path
    JsonNode post(int status, String action, String body) {
        return api.expect(status, "POST", "share-groups/" + group + "/" + action, body);
    }

    /// The messages of one request.
    ///
    /// @param fields further fields, each with a comma before it
    List<JsonNode> receive(int max, int waitMs, String fields) {
        var body = "{\"topics\": [\"%s\"], \"max\": %d, \"wait_ms\": %d%s}".formatted(topic, max, waitMs, fields);
        return post(200, "receive", body).at("/messages").valueStream().toList();
    }

    /// Waits for the next message.
    JsonNode receiveOne(String fields) {
        var messages = receive(1, 60_000, fields);
        assertEquals(1, messages.size());
        return messages.getFirst();
    }

    /// Sends the receipt of one message.
    JsonNode acknowledge(int status, String action, JsonNode message, String fields) {
        return post(status, action, "{\"receipt\": %s%s}".formatted(message.at("/receipt"), fields));
    }

    /// Sends the receipts of several messages, and returns the status of each.
    List<Integer> acknowledgeAll(int status, String action, List<JsonNode> messages) {
        var receipts = messages.stream().map(message -> message.at("/receipt")).toList();
        var results =
                post(status, action, "{\"receipts\": %s}".formatted(receipts)).at("/results");
        assertEquals(receipts, results.findValues("receipt"));
        return results.valueStream().map(result -> result.at("/status").asInt()).toList();
    }

    /// Waits until the group has finished all messages.
    void awaitNoLag() {
        Await.until("the end of " + topic, () -> {
            var lags = api.get("consumer-groups/" + group + "/offsets").findValues("lag");
            return !lags.isEmpty() && lags.stream().allMatch(lag -> lag.asInt(-1) == 0);
        });
    }

    /// The value and the delivery count of a message.
    static String describe(JsonNode message) {
        return message.at("/value").asText() + ", delivery " + message.at("/delivery_count");
    }

    static List<String> values(List<JsonNode> messages) {
        return messages.stream()
                .map(message -> message.at("/value").asText())
                .sorted()
                .toList();
    }
}
