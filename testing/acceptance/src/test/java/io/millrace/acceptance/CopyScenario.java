package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two programs copy a topic in transactions, and abort some. The broker and one of the programs are killed
/// meanwhile. In the end every record has been copied exactly once, in order.
@Tag("full")
@Tag("clients")
@Slow
class CopyScenario {

    private static final int PARTITIONS = 3;

    /// Short session timeouts for killed members. Classic members set their own.
    private static final Map<String, String> SHORT_SESSIONS = Map.of(
            "group.consumer.heartbeat.interval.ms", "500",
            "group.consumer.min.heartbeat.interval.ms", "500",
            "group.consumer.session.timeout.ms", "6000",
            "group.consumer.min.session.timeout.ms", "6000");

    @Test
    void everyRecordIsCopiedOnceWithTheConsumerProtocol() {
        assertEveryRecordIsCopiedOnce("consumer");
    }

    @Test
    void everyRecordIsCopiedOnceWithTheClassicProtocol() {
        assertEveryRecordIsCopiedOnce("classic");
    }

    private static void assertEveryRecordIsCopiedOnce(String protocol) {
        try (var broker = BrokerProcess.start(SHORT_SESSIONS)) {
            var from = TestTopics.create(broker, "from", PARTITIONS);
            var to = TestTopics.create(broker, "to", PARTITIONS);
            var settings = Map.of("topic", from, "rate", "500", "client.acks", "all");
            try (var producer = JavaClient.V4_4.start("ProduceProgram", broker, settings);
                    var anna = copy(broker, protocol, from, to, "anna");
                    var bela = copy(broker, protocol, from, to, "bela")) {
                awaitMoreCommits(anna);
                broker.kill9();
                broker.restart();
                awaitMoreCommits(anna);
                bela.kill9();
                try (var successor = copy(broker, protocol, from, to, "bela")) {
                    awaitMoreCommits(anna);
                    broker.kill9();
                    broker.restart();
                    awaitMoreCommits(successor);
                    producer.writeLine("stop");
                    producer.awaitSuccess();
                    Await.until(
                            "committed offsets at the end of the source topic",
                            () -> committed(broker, protocol).equals(TestTopics.endOffsets(broker, from)));
                    for (var copier : List.of(anna, successor)) {
                        copier.writeLine("stop");
                        copier.awaitSuccess();
                    }
                }
                assertFalse(anna.lines("aborted").isEmpty());
                var copied = TestTopics.readCommitted(broker, to).stream()
                        .map(ConsumedRecord::of)
                        .toList();
                ConsumedRecord.assertEachOnceInOrder(
                        copied, producer.lines("ack").size());
            }
        }
    }

    private static ChildProcess copy(BrokerProcess broker, String protocol, String from, String to, String id) {
        var settings = new HashMap<>(Map.of("from", from, "to", to, "group", protocol, "protocol", protocol, "id", id));
        if (protocol.equals("classic")) settings.put("session", "6000");
        return JavaClient.V4_4.startProcess("CopyProgram", broker, settings);
    }

    private static void awaitMoreCommits(ChildProcess copier) {
        int before = copier.lines("committed").size();
        copier.awaitLines("more transactions", _ -> copier.lines("committed").size() >= before + 5);
    }

    private static Map<Integer, Long> committed(BrokerProcess broker, String group) {
        try (var admin = TestTopics.admin(broker)) {
            var committed = new TreeMap<Integer, Long>();
            TestTopics.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                    .forEach((where, offset) -> committed.put(where.partition(), offset.offset()));
            return committed;
        }
    }
}
