package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.cli.CliRun;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests what HTTP clients see and change of groups.
@Tag("full")
@Tag("http")
@MillraceOnly("Kafka has no HTTP port")
class HttpGroupsScenario {

    @Test
    void theOffsetsOfAConsumerGroupAreChanged() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var api = HttpApi.of(broker);
            var topic = TestTopics.create(broker, "orders", 1);
            for (int i = 0; i < 3; i++)
                api.expect(201, "POST", "topics/" + topic + "/messages", "{\"value\":%d}".formatted(i));
            var offsets = "consumer-groups/billing/offsets";
            api.expect(200, "POST", offsets, """
                {"topic": "%s", "partitions": [{"partition": 0, "offset": 2}]}\
                """.formatted(topic));
            assertEquals(1, api.get(offsets).at("/offsets/0/lag").asInt());
            api.expect(200, "POST", offsets + "/reset", "{\"topic\":\"%s\",\"to\":\"-1\"}".formatted(topic));
            assertEquals(2, api.get(offsets).at("/offsets/0/lag").asInt());
            api.expect(200, "DELETE", offsets + "?topic=" + topic + "&partition=0", "");
            assertEquals(0, api.get(offsets).at("/offsets").size());
            var shift = "{\"topic\":\"%s\",\"to\":\"%s\"}";
            api.expect(400, "POST", offsets + "/reset", shift.formatted(topic, "committed-1"));
            api.expect(200, "POST", offsets + "/reset", shift.formatted(topic, "-1"));
        }
    }

    @Test
    void aShareGroupIsDescribedAndItsOffsetsAreChanged() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var api = HttpApi.of(broker);
            var topic = TestTopics.create(broker, "tasks", 1);
            var group = ShareMembers.group(broker);
            var path = "consumer-groups/" + group;
            var toStart = "{\"topic\":\"%s\",\"to\":\"earliest\"}".formatted(topic);
            for (int i = 0; i < 5; i++)
                api.expect(201, "POST", "topics/" + topic + "/messages", "{\"value\":%d}".formatted(i));
            try (var member = ShareMembers.join(broker, group, topic)) {
                ShareMembers.poll(member, 5);
                member.commitSync();
                var described = api.get(path);
                assertEquals("share", described.at("/type").asText());
                assertEquals(
                        "[0]", described.at("/members/0/partitions/" + topic).toString());
                api.expect(409, "POST", path + "/offsets/reset", toStart);
            }
            Await.until(
                    "an empty group", () -> api.get(path).at("/state").asText().equals("Empty"));
            var finished = api.get(path + "/offsets").at("/offsets/0");
            assertEquals(5, finished.at("/offset").asInt());
            assertEquals(0, finished.at("/lag").asInt(-1));
            api.expect(200, "POST", path + "/offsets/reset", toStart);
            assertEquals(5, api.get(path + "/offsets").at("/offsets/0/lag").asInt());
            api.expect(200, "DELETE", path + "?dry_run=true", "");
            api.expect(200, "DELETE", path + "/offsets?dry_run=true", "");
            api.expect(400, "DELETE", path + "?dry_run=1", "");
            api.expect(200, "POST", path + "/offsets/reset?dry_run=true", toStart.replace("earliest", "latest"));
            CliRun.of("topic", "delete-records", topic, "--before", "3", "--yes", "--bootstrap", broker.bootstrap())
                    .exits(0);
            assertEquals(2, api.get(path + "/offsets").at("/offsets/0/lag").asInt());
            api.expect(400, "DELETE", path + "/offsets?topic=" + topic + "&partition=0", "");
            api.expect(200, "DELETE", path + "/offsets?topic=" + topic, "");
            assertEquals(0, api.get(path + "/offsets").at("/offsets").size());
        }
    }
}
