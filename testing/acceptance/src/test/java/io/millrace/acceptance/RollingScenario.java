package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Restarts members of a group of fifty one after the other, as in a rolling upgrade of an application, while
/// records are produced.
@Tag("full")
@Tag("clients")
class RollingScenario {

    private static final int MEMBERS = 50;
    private static final int PARTITIONS_PER_MEMBER = 2;
    private static final int RESTARTS = 8;
    private static final String HEARTBEAT_MS = "300";

    /// Longer than the test: if a move waited for a session to expire, the test would not end.
    private static final String SESSION_MS = "1200000";

    private static final Map<String, String> SETTINGS = Map.of(
            "group.consumer.min.heartbeat.interval.ms",
            HEARTBEAT_MS,
            "group.consumer.session.timeout.ms",
            SESSION_MS,
            "group.consumer.max.session.timeout.ms",
            SESSION_MS);

    /// A restart moves the partitions of its member to others, and as many back to it. All other partitions stay
    /// assigned without a revocation.
    @ParameterizedTest
    @ValueSource(strings = {"consumer", "classic"})
    void onlyMovedPartitionsPause(String protocol) {
        try (var broker = BrokerProcess.start(SETTINGS)) {
            var topic = TestTopics.create(broker, "rolled", MEMBERS * PARTITIONS_PER_MEMBER);
            var group = TestTopics.uniqueName("rollers");
            if (protocol.equals("consumer"))
                TestTopics.setGroupConfig(broker, group, "consumer.heartbeat.interval.ms", HEARTBEAT_MS);
            try (var roll = JavaClient.V4_4.start("RollProgram", broker, settings(protocol, topic, group))) {
                roll.awaitLine("done");
                var moves = roll.lines("moved");
                assertEquals(
                        List.of(),
                        roll.lines("returned"),
                        "partitions that were revoked and assigned to the same member again");
                assertTrue(moves.size() <= 2 * PARTITIONS_PER_MEMBER * RESTARTS, moves.size() + " moves: " + moves);
            }
        }
    }

    private static Map<String, String> settings(String protocol, String topic, String group) {
        var settings = new HashMap<>(Map.of(
                "topic",
                topic,
                "partitions",
                String.valueOf(MEMBERS * PARTITIONS_PER_MEMBER),
                "group",
                group,
                "members",
                String.valueOf(MEMBERS),
                "restarts",
                String.valueOf(RESTARTS),
                "client.group.protocol",
                protocol));
        if (protocol.equals("classic")) {
            settings.put("client.session.timeout.ms", SESSION_MS);
            settings.put("client.heartbeat.interval.ms", HEARTBEAT_MS);
            settings.put(
                    "client.partition.assignment.strategy",
                    "org.apache.kafka.clients.consumer.CooperativeStickyAssignor");
        }
        return settings;
    }
}
