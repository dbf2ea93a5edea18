package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests retries and dead letters with librdkafka's share consumer, on which the clients for Python, Go and .NET are
/// built.
@MillraceOnly("Kafka has no pauses between deliveries")
@Tag("full")
@Tag("queues")
@Slow
class LibrdkafkaShareScenario {

    @Test
    void failedRecordsAreRetriedAndKept() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var topic = TestTopics.create(broker, "mails", 1);
            var group = ShareMembers.group(broker);
            TestTopics.setGroupConfig(broker, group, "share.delivery.count.limit", "3");
            TestTopics.setGroupConfig(broker, group, "share.retry.backoff.ms", "200");
            Millrace.run(broker.bootstrap(), "produce", topic, "busy server", "bad address", "fine");
            var expected = List.of(
                    "busy server, delivery 1",
                    "bad address, delivery 1",
                    "fine, delivery 1",
                    "busy server, delivery 2",
                    "busy server, delivery 3");
            var arguments = List.of(broker.bootstrap(), group, topic);
            try (var worker = ClientPrograms.librdkafka("1.11.1", "librdkafka_share_worker.py", arguments)) {
                worker.awaitLines("all deliveries", expected::equals);
                var http = HttpApi.of(broker);
                Await.until(
                        "two dead letters",
                        () -> http.get("dlq").at("/topics/0/waiting").asInt() == 2);
                assertEquals(
                        List.of("rejected by a consumer", "delivered too often without success"),
                        http.get("dlq/dlq." + group).at("/dead_letters").findValuesAsText("reason"));
            }
        }
    }
}
