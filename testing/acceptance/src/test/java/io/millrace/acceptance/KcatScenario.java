package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// kcat, and so librdkafka, produces, consumes, and lists metadata and offsets.
@ExtendWith(SharedBroker.class)
@Tag("full")
@Tag("clients")
class KcatScenario {

    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final int PER_CODEC = 200;

    @Test
    void everyCodecArrivesWithKeysAndHeaders(@TempDir Path directory, BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "kcat", 3);
        var sent = new TreeSet<String>();
        for (var codec : CODECS) {
            produce(broker, topic, codec, file(directory, codec, sent));
        }
        assertEquals(CODECS.size() * PER_CODEC, sent.size());

        var read = Kcat.run(broker, "-C", "-t", topic, "-o", "beginning", "-e", "-q", "-f", "%k:%s\\n");
        assertEquals(CODECS.size() * PER_CODEC, read.size());
        assertEquals(sent, new TreeSet<>(read));
        var headers = Kcat.run(broker, "-C", "-t", topic, "-o", "beginning", "-e", "-q", "-f", "%h\\n");
        assertEquals(
                CODECS.stream().map(codec -> "codec=" + codec).sorted().toList(),
                headers.stream().distinct().sorted().toList());
        assertEquals(
                CODECS.stream().sorted().toList(),
                BatchRequests.readBatches(broker, topic, 3).stream()
                        .map(batch -> batch.compressionType().name)
                        .distinct()
                        .sorted()
                        .toList());
    }

    @Test
    void javaAndLibrdkafkaReadEachOther(@TempDir Path directory, BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "kcat-java", 2);
        try (var rpc = RawConnection.connect(broker)) {
            assertEquals(
                    0,
                    BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("by hand"))
                            .errorCode());
        }
        assertEquals(List.of("by hand"), Kcat.run(broker, "-C", "-t", topic, "-p", "0", "-o", "0", "-e", "-q"));
        var line = Files.writeString(directory.resolve("line"), "by kcat\n");
        Kcat.run(broker, "-P", "-t", topic, "-p", "1", "-l", line.toString());
        var values = TestTopics.readAll(broker, topic).stream()
                .map(record -> new String(record.value(), java.nio.charset.StandardCharsets.UTF_8))
                .sorted()
                .toList();
        assertEquals(List.of("by hand", "by kcat"), values);
    }

    @Test
    void aGroupConsumesAndResumes(@TempDir Path directory, BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "kcat-group", 2);
        var group = TestTopics.uniqueName("kcats");
        var sent = new TreeSet<String>();
        produce(broker, topic, "none", file(directory, "first", sent));
        assertEquals(sent, new TreeSet<>(consume(broker, topic, group)));

        var more = new TreeSet<String>();
        produce(broker, topic, "none", file(directory, "second", more));
        assertEquals(
                List.copyOf(more),
                consume(broker, topic, group).stream().sorted().toList());
    }

    /// Two members share the partitions; after one is killed, the other owns all.
    @Test
    void aGroupSurvivesAKilledMember(@TempDir Path directory, BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "kcat-pair", 4);
        var group = TestTopics.uniqueName("pair");
        try (var first = member(broker, topic, group)) {
            first.awaitLines("all partitions", _ -> assigned(first) == 4);
            try (var second = member(broker, topic, group)) {
                second.awaitLines("half of the partitions", _ -> assigned(second) == 2);
                first.awaitLines("the other half", _ -> assigned(first) == 2);
                second.kill9();
            }
            first.awaitLines("all partitions again", _ -> assigned(first) == 4);
            var sent = new TreeSet<String>();
            produce(broker, topic, "none", file(directory, "after", sent));
            first.awaitLines("all records", lines -> lines.size() >= PER_CODEC);
            assertEquals(sent, new TreeSet<>(first.lines()));
        }
    }

    @Test
    void metadataIsListed(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "kcat-listed", 3);
        var lines = String.join("\n", Kcat.run(broker, "-L"));
        assertTrue(lines.contains(broker.bootstrap() + " (controller)"), lines);
        assertTrue(lines.contains("topic \"" + topic + "\" with 3 partitions"), lines);
    }

    @Test
    void offsetsAreQueriedByTime(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "kcat-time", 1);
        try (var rpc = RawConnection.connect(broker)) {
            assertEquals(
                    0,
                    BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("a", "b"))
                            .errorCode());
        }
        assertEquals(List.of(topic + " [0] offset 2"), Kcat.run(broker, "-Q", "-t", topic + ":0:-1"));
        assertEquals(List.of(topic + " [0] offset 0"), Kcat.run(broker, "-Q", "-t", topic + ":0:-2"));
        assertEquals(List.of(topic + " [0] offset 0"), Kcat.run(broker, "-Q", "-t", topic + ":0:1000"));
    }

    /// Writes a file of `key:value` lines, and adds them to `sent`.
    private static Path file(Path directory, String name, Set<String> sent) throws IOException {
        var lines = new ArrayList<String>();
        for (int i = 0; i < PER_CODEC; i++) lines.add("k" + i % 10 + ":" + name + " " + i);
        sent.addAll(lines);
        return Files.write(directory.resolve(name), lines);
    }

    private static void produce(BrokerProcess broker, String topic, String codec, Path lines) {
        Kcat.run(
                broker,
                "-P",
                "-t",
                topic,
                "-z",
                codec,
                "-K:",
                "-H",
                "codec=" + codec,
                "-X",
                "linger.ms=20",
                "-l",
                lines.toString());
    }

    private static List<String> consume(BrokerProcess broker, String topic, String group) {
        return Kcat.run(broker, "-X", "auto.offset.reset=earliest", "-f", "%k:%s\\n", "-e", "-q", "-G", group, topic);
    }

    private static ChildProcess member(BrokerProcess broker, String topic, String group) {
        var settings = List.of(
                "-X", "auto.offset.reset=earliest",
                "-X", "session.timeout.ms=6000",
                "-X", "heartbeat.interval.ms=500");
        var all = new ArrayList<>(settings);
        all.addAll(List.of("-u", "-f", "%k:%s\\n", "-G", group, topic));
        return Kcat.start(broker, all);
    }

    /// The number of partitions in the last line such as `% Group g rebalanced (...): assigned: t [0], t [1]`.
    private static int assigned(ChildProcess member) {
        var lines = member.errorLines().stream()
                .filter(line -> line.contains("rebalanced"))
                .toList();
        if (lines.isEmpty() || !lines.getLast().contains("assigned:")) return 0;
        return lines.getLast().split("\\[", -1).length - 1;
    }
}
