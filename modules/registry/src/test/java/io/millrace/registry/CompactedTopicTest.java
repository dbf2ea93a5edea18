package io.millrace.registry;

import static io.millrace.registry.RegistryClient.request;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.registry.state.TopicRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// After any requests, a registry that reads the topic from the beginning must have the same state, also if
/// compaction has removed all records but the last one of each key.
class CompactedTopicTest {

    private static final List<String> SCHEMAS = List.of("\"int\"", "\"long\"", "\"float\"", "\"double\"", "\"string\"");

    @Test
    void aRestartedRegistryHasTheSameState() {
        long seed = System.nanoTime();
        var random = new Random(seed);
        for (int round = 0; round < 60; round++) {
            var client = new RegistryClient();
            client.send("PUT", "/config", "{\"compatibility\":\"NONE\"}");
            for (int step = 0; step < 40; step++) sendAny(client, random);
            String expected = describe(client);
            assertEquals(expected, describe(RegistryClient.startingWith(client.topic)), "seed " + seed);
            assertEquals(expected, describe(RegistryClient.startingWith(compact(client.topic))), "seed " + seed);
        }
    }

    private static void sendAny(RegistryClient client, Random random) {
        String subject = (random.nextInt(4) == 0 ? ":.c:" : "") + (char) ('a' + random.nextInt(3));
        String version = "/versions/" + (1 + random.nextInt(3));
        String permanent = "?permanent=" + random.nextBoolean();
        switch (random.nextInt(9)) {
            case 0 -> client.send("DELETE", "/subjects/" + subject + permanent, "");
            case 1, 2 -> client.send("DELETE", "/subjects/" + subject + version + permanent, "");
            case 3 -> client.send("PUT", "/config/" + subject, "{\"normalize\":" + random.nextBoolean() + "}");
            case 4 -> client.send("DELETE", "/config/" + subject, "");
            case 5 -> {
                String mode = random.nextBoolean() ? "IMPORT" : "READWRITE";
                client.send("PUT", "/mode/" + subject, "{\"mode\":\"" + mode + "\"}");
            }
            default -> {
                String schema = SCHEMAS.get(random.nextInt(SCHEMAS.size()));
                client.send("POST", "/subjects/" + subject + "/versions", request(schema));
            }
        }
    }

    private static String describe(RegistryClient client) {
        var state = new StringBuilder();
        for (var target : List.of(
                "/schemas?deleted=true",
                "/schemas?deleted=true&subjectPrefix=:*:",
                "/subjects",
                "/subjects/a/versions",
                "/contexts",
                "/config/a",
                "/config/b?defaultToGlobal=true",
                "/mode/a",
                "/mode/:.c:b")) {
            state.append(client.get(target)).append('\n');
        }
        return state.toString();
    }

    private static List<TopicRecord> compact(List<TopicRecord> topic) {
        var latest = new LinkedHashMap<String, TopicRecord>();
        for (var one : topic) {
            latest.remove(one.key());
            latest.put(one.key(), one);
        }
        return List.copyOf(latest.values());
    }
}
