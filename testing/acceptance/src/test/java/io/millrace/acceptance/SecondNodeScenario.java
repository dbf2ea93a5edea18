package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A first node that cannot know whether its peers have a cluster already.
@Tag("full")
@Tag("cluster")
@MillraceOnly("Kafka's nodes are given their cluster id")
class SecondNodeScenario {

    @Test
    void anUnusedClusterServesNobodyUntilASecondNodeJoins() throws IOException {
        try (var first = BrokerProcess.start(Map.of())) {
            first.kill9();
            first.setup().settings().put("cluster.await.second.node", "true");
            first.restartWithoutWaiting();
            first.awaitLog("serves clients once a second node has joined");
            var health =
                    (HttpURLConnection) first.httpUri("/health/ready").toURL().openConnection();
            assertEquals(503, health.getResponseCode());

            try (var second = first.join()) {
                first.awaitReady();
                Millrace.run(first.bootstrap(), "topic", "create", "orders");
                Millrace.run(first.bootstrap(), "produce", "orders", "first order");
                assertEquals(List.of("first order"), Millrace.run(second.bootstrap(), "consume", "orders"));
            }
        }
    }
}
