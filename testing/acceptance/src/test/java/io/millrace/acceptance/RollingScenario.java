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
class RollingScenario {

    private static final int MEMBERS = 50;
    private static final int PARTITIONS_PER_MEMBER = 2;
    private static final int RESTARTS = 8;
    private static final String HEARTBEAT_MS = "300";

    /// The longest accepted pause of a partition that moves. The goal is two heartbeats and a second, which
    /// `bench/compare groups` measures; this limit allows for a machine under load.
    private static final int MAX_PAUSE_MS = 20_000;

    private static final Map<String, String> SHORT_HEARTBEATS =
            Map.of("group.consumer.min.heartbeat.interval.ms", HEARTBEAT_MS);

    /// A restart moves the partitions of its member to others, and as many back to it. All other partitions stay
    /// assigned without a revocation.
    @ParameterizedTest
    @ValueSource(strings = {"consumer", "classic"})
    void onlyMovedPartitionsPause(String protocol) {
        try (var broker = BrokerProcess.start(SHORT_HEARTBEATS)) {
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
                for (var move : moves) {
                    assertTrue(Integer.parseInt(move.split(" ", -1)[1]) < MAX_PAUSE_MS, "partition and ms: " + move);
                }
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
            settings.put("client.heartbeat.interval.ms", HEARTBEAT_MS);
            settings.put(
                    "client.partition.assignment.strategy",
                    "org.apache.kafka.clients.consumer.CooperativeStickyAssignor");
        }
        return settings;
    }
}
