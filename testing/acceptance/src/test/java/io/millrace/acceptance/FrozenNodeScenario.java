package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients ask a single node for deletions while its process is suspended.
@MillraceOnly("Kafka carries out the requests of clients that have gone")
@Tag("full")
@Tag("protocol")
class FrozenNodeScenario {

    private static final Duration FREEZE = Duration.ofMillis(2_500);

    @Test
    void onlyAClientThatStillWaitsChangesAnything() throws Exception {
        try (var node = BrokerProcess.start(Map.of());
                var admin = node.admin();
                var waiting = RawConnection.connect(node)) {
            var overKafka = TestTopics.create(node, "kafka", 1);
            var overHttp = TestTopics.create(node, "http", 1);
            var awaited = TestTopics.create(node, "awaited", 1);
            var uri = node.httpUri("/api/v1/topics/" + overHttp);

            node.signal("STOP");
            try (var gone = RawConnection.connect(node);
                    var browser = new Socket(uri.getHost(), uri.getPort())) {
                gone.send(ApiKeys.DELETE_TOPICS, 3, deletion(overKafka));
                var request = "DELETE %s HTTP/1.1\r\nHost: %s\r\n\r\n".formatted(uri.getPath(), uri.getHost());
                browser.getOutputStream().write(request.getBytes(US_ASCII));
                waiting.send(ApiKeys.DELETE_TOPICS, 3, deletion(awaited));
                // the length of the freeze is the input of this test, and a stopped process has no condition to await
                Thread.sleep(FREEZE);
            }
            node.signal("CONT");

            DeleteTopicsResponseData response = waiting.receive();
            assertEquals(0, response.responses().iterator().next().errorCode());
            node.awaitLog("its requests are dropped");
            node.awaitLog(overHttp + " is dropped");
            assertEquals(
                    Set.of(overKafka, overHttp),
                    TestTopics.get(admin.listTopics().names()));
        }
    }

    private static DeleteTopicsRequestData deletion(String topic) {
        return new DeleteTopicsRequestData().setTopicNames(List.of(topic)).setTimeoutMs(1_000);
    }
}
