package io.millrace.registry;

import static io.millrace.registry.RegistryClient.request;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Seeds;
import io.millrace.registry.rest.RegistryRequest;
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
        long seed = Seeds.any();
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

    @Test
    void theIdOfADeletedSchemaOutlastsCompaction() {
        for (var context : List.of("", ":.c:")) {
            var client = new RegistryClient();
            client.register(context + "kept", SCHEMAS.get(0));
            client.register(context + "deleted", SCHEMAS.get(1));
            client.send("DELETE", "/subjects/" + context + "deleted", "");
            client.send("DELETE", "/subjects/" + context + "deleted?permanent=true", "");

            assertEquals(
                    3, RegistryClient.startingWith(compact(client.topic)).register(context + "new", SCHEMAS.get(2)));
        }
    }

    @Test
    void aLaterRestoreOfTheSameTopicSkipsFurther() {
        var client = new RegistryClient();
        client.register("a", SCHEMAS.get(0));
        var request =
                new RegistryRequest("POST", "/subjects/b/versions", "", "application/json", request(SCHEMAS.get(1)));

        var first = client.registry.handleAfterLoss(request, client.access, "first", 100);
        var second = client.registry.handleAfterLoss(request, client.access, "second", 160);

        assertEquals(RegistryClient.number(first, "id") + 60, RegistryClient.number(second, "id"));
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
