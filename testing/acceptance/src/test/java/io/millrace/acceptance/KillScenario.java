package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kills the broker under load and restarts it, several times. No acknowledged record or committed offset is lost.
@Tag("full")
@Tag("disks")
class KillScenario {

    private static final int ROUNDS = 3;
    private static final int ACKS_PER_ROUND = 4_000;

    @Test
    void acknowledgedRecordsKeepTheirOffsets() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var acksAllTopic = TestTopics.create(broker, "acks-all", 3);
            var acksOneTopic = TestTopics.create(broker, "acks-one", 3);
            try (var all = produce(
                            broker, acksAllTopic, Map.of("client.acks", "all", "client.enable.idempotence", "true"));
                    var one = produce(
                            broker, acksOneTopic, Map.of("client.acks", "1", "client.enable.idempotence", "false"))) {
                for (int round = 1; round <= ROUNDS; round++) {
                    awaitMoreAcks(all);
                    awaitMoreAcks(one);
                    broker.kill9();
                    broker.restart();
                }
                awaitMoreAcks(all);
                for (var producer : List.of(all, one)) {
                    producer.writeLine("stop");
                    producer.awaitSuccess();
                }
                var acksAllRecords = TestTopics.readAll(broker, acksAllTopic).stream()
                        .map(ConsumedRecord::of)
                        .toList();
                ConsumedRecord.assertEachOnceInOrder(
                        acksAllRecords, all.lines("ack").size());
                assertNothingLost(all.lines("ack"), acksAllRecords);

                // Without idempotence a retry may be stored twice, but no acknowledged record is lost.
                var acksOneRecords = TestTopics.readAll(broker, acksOneTopic).stream()
                        .map(ConsumedRecord::of)
                        .toList();
                ConsumedRecord.assertUnchanged(acksOneRecords);
                assertNothingLost(one.lines("ack"), acksOneRecords);
            }
            broker.terminate();
            assertReadableByKafka(broker, acksAllTopic);
            assertReadableByKafka(broker, acksOneTopic);
        }
    }

    /// A group continues at its last committed offsets after both the broker and the member were killed.
    @Test
    void aGroupResumesAtItsCommittedOffset() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var topic = TestTopics.create(broker, "resumed", 2);
            var settings = Map.of("topic", topic, "count", "3000", "client.acks", "all");
            try (var producer = JavaClient.V4_4.start("ProduceProgram", broker, settings)) {
                producer.awaitSuccess();
            }
            Map<Integer, Long> committed;
            try (var first = consume(broker, topic)) {
                first.awaitLines("some commits", _ -> first.lines("committed").size() >= 5);
                first.kill9();
                committed = offsets(first.lines("committed").getLast());
            }
            broker.kill9();
            broker.restart();

            try (var admin = TestTopics.admin(broker)) {
                var kept = new TreeMap<Integer, Long>();
                TestTopics.get(admin.listConsumerGroupOffsets("survivors").partitionsToOffsetAndMetadata())
                        .forEach((where, offset) -> kept.put(where.partition(), offset.offset()));
                committed.forEach((partition, offset) ->
                        assertTrue(kept.getOrDefault(partition, -1L) >= offset, "kept " + kept + " of " + committed));
                var from = Map.copyOf(kept);
                try (var second = consume(broker, topic)) {
                    long rest = 3_000
                            - from.values().stream().mapToLong(Long::longValue).sum();
                    second.awaitLines("the rest", _ -> second.lines("record").size() >= rest);
                    var seen = ConsumedRecord.readBy(second);
                    ConsumedRecord.assertUnchanged(seen);
                    assertEquals(rest, seen.size());
                    var firstOffsets = new TreeMap<Integer, Long>();
                    seen.forEach(record -> firstOffsets.merge(record.partition(), record.offset(), Math::min));
                    firstOffsets.forEach((partition, offset) -> assertEquals(from.get(partition), offset));
                    second.awaitLines(
                            "the last commit",
                            _ -> offsets(second.lines("committed").getLast()).values().stream()
                                            .mapToLong(Long::longValue)
                                            .sum()
                                    == 3_000);
                    second.writeLine("close");
                    second.awaitSuccess();
                }
            }
            broker.terminate();
            var offsetFolders = partitionDirs(broker, "__consumer_offsets");
            var lines = KafkaTools.dump(offsetFolders, "--offsets-decoder");
            assertTrue(
                    lines.stream().anyMatch(line -> line.contains("survivors") && line.contains(topic)),
                    () -> String.join("\n", lines));
        }
    }

    /// A share group gets every record, and none again whose acknowledgement was confirmed.
    @Test
    void aShareGroupContinuesWithWhatItHasNotAcknowledged() {
        int count = 3_000;
        try (var broker = BrokerProcess.start(Map.of())) {
            var topic = TestTopics.create(broker, "jobs", 2);
            try (var producer = ShareMembers.producer(broker)) {
                for (int i = 0; i < count; i++) {
                    var _ = producer.send(new ProducerRecord<>(topic, "job" + i));
                }
            }
            var seen = new HashSet<String>();
            var confirmed = new HashSet<String>();
            var kills = new AtomicInteger();
            try (var member = ShareMembers.join(broker, ShareMembers.group(broker), topic, "max.poll.records", "50")) {
                Await.until("all records", () -> {
                    var records = member.poll(ShareMembers.POLL);
                    for (var record : records) {
                        seen.add(record.value());
                        assertFalse(confirmed.contains(record.value()), () -> "again: " + record);
                    }
                    if (seen.size() > (kills.get() + 1) * count / 3) {
                        kills.incrementAndGet();
                        broker.kill9();
                        broker.restart();
                    }
                    member.commitSync().forEach((partition, failure) -> {
                        if (failure.isPresent()) return;
                        records.records(partition.topicPartition()).forEach(record -> confirmed.add(record.value()));
                    });
                    return seen.size() >= count;
                });
            }
            assertEquals(2, kills.get());
            assertTrue(confirmed.size() > count / 2, "confirmed only " + confirmed.size());
        }
    }

    private static ChildProcess produce(BrokerProcess broker, String topic, Map<String, String> more) {
        var settings = new HashMap<>(Map.of(
                "topic", topic,
                "plain", "true",
                "keys", "30",
                "value", "200",
                "rate", "4000",
                "client.buffer.memory", "1000000",
                "client.max.block.ms", "120000",
                "client.linger.ms", "2",
                "client.reconnect.backoff.max.ms", "200"));
        settings.putAll(more);
        return JavaClient.V4_4.start("ProduceProgram", broker, settings);
    }

    private static ChildProcess consume(BrokerProcess broker, String topic) {
        var settings = Map.of(
                "topic", topic,
                "group", "survivors",
                "commit", "each",
                "client.max.poll.records", "50",
                "client.session.timeout.ms", "6000");
        return JavaClient.V4_4.startProcess("ConsumeProgram", broker, settings);
    }

    private static void awaitMoreAcks(ChildProcess producer) {
        int before = producer.lines("ack").size();
        producer.awaitLines("more acknowledgements", lines -> lines.size() >= before + ACKS_PER_ROUND);
    }

    private static void assertNothingLost(List<String> acks, List<ConsumedRecord> seen) {
        var positions = seen.stream()
                .map(record -> record.seq() + " " + record.partition() + " " + record.offset())
                .collect(Collectors.toSet());
        var lost = acks.stream().filter(ack -> !positions.contains(ack)).toList();
        assertEquals(List.of(), lost, "acknowledged and lost");
    }

    private static void assertReadableByKafka(BrokerProcess broker, String topic) {
        assertTrue(KafkaTools.dump(partitionDirs(broker, topic), "").size() > 100);
    }

    private static List<Path> partitionDirs(BrokerProcess broker, String topic) {
        return TempDirectories.find(broker.dataDir(), "").stream()
                .filter(directory -> directory.getFileName().toString().matches(topic.replace(".", "\\.") + "-[0-9]+"))
                .toList();
    }

    private static Map<Integer, Long> offsets(String committed) {
        return List.of(committed.split(",", -1)).stream()
                .map(pair -> pair.split("=", -1))
                .collect(Collectors.toMap(pair -> Integer.valueOf(pair[0]), pair -> Long.valueOf(pair[1])));
    }
}
