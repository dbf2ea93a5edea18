package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import io.millrace.cli.command.ExitCode;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A broker has two log directories, and a client moves a partition between them.
@MillraceOnly("ApacheKafka.java starts Kafka with one directory")
@Tag("full")
@Tag("disks")
class LogDirectoriesScenario {

    private static final int RECORDS = 2_000;

    @Test
    void aPartitionMovesToTheOtherDirectoryWithAllItsRecords() {
        var first = TempDirectories.createTemporary("first");
        var second = TempDirectories.createTemporary("second");
        try (var broker = BrokerProcess.start(Map.of("log.dirs", first + "," + second));
                var admin = TestTopics.admin(broker)) {
            var topic = TestTopics.create(broker, "moving", 1);
            produce(broker, topic);
            var source = directoryOf(admin, topic);
            var target = (source.equals(second.toString()) ? first : second).toString();
            var replica = new TopicPartitionReplica(topic, 0, 1);
            TestTopics.get(admin.alterReplicaLogDirs(Map.of(replica, target)).all());
            Await.until(
                    "the partition in " + target,
                    () -> directoryOf(admin, topic).equals(target));
            assertEquals(RECORDS, TestTopics.readAll(broker, topic).size());

            broker.kill9();
            broker.restart();
            assertEquals(target, directoryOf(admin, topic));
            assertEquals(RECORDS, TestTopics.readAll(broker, topic).size());
        } finally {
            TempDirectories.delete(first);
            TempDirectories.delete(second);
        }
    }

    /// The disk of the second directory is not mounted for a while, and its mount point is empty.
    @Test
    void nothingNewIsOnTheMountPointOfAMissingDisk() throws Exception {
        var first = TempDirectories.createTemporary("first");
        var second = TempDirectories.createTemporary("second");
        var disk = first.resolveSibling(second.getFileName() + "-disk");
        var mountPoint = first.resolveSibling(second.getFileName() + "-mount-point");
        try (var broker = BrokerProcess.start(Map.of("log.dirs", first + "," + second))) {
            var before = TestTopics.create(broker, "before", 4);
            produceToEach(broker, before, 4);
            broker.terminate();
            for (int partition = 0; partition < 4; partition++) {
                var name = before + "-" + partition;
                CliRun.of("log", "verify", first.resolve(name).toString())
                        .exits(Files.exists(second.resolve(name)) ? ExitCode.NOT_FOUND : ExitCode.OK);
            }
            Files.move(second, disk);
            Files.createDirectory(second);
            broker.restart();
            var nodes = get(broker, "nodes");
            assertTrue(nodes.contains(second + " was found empty, but had "), nodes);
            var cluster = get(broker, "cluster");
            assertTrue(cluster.contains("repair the disk with these partitions, then restart node"), cluster);
            assertFalse(cluster.contains("where the messages are"), cluster);
            var topic = TestTopics.create(broker, "meanwhile", 4);
            produce(broker, topic);

            broker.terminate();
            Files.move(second, mountPoint);
            Files.move(disk, second);
            broker.restart();
            assertEquals(RECORDS, TestTopics.readAll(broker, topic).size());
            Await.until(
                    "no problem of the cluster", () -> get(broker, "cluster").contains("\"problems\":[]"));
        } finally {
            for (var dir : List.of(first, second, disk, mountPoint)) TempDirectories.delete(dir);
        }
    }

    private static String get(BrokerProcess broker, String path) {
        return HttpApi.of(broker).send("GET", path, "").json().toString();
    }

    /// A partition is on no disk before its first record.
    private static void produceToEach(BrokerProcess broker, String topic, int partitions) {
        for (int i = 0; i < partitions; i++)
            HttpApi.of(broker)
                    .expect(
                            201,
                            "POST",
                            "topics/" + topic + "/messages",
                            "{\"value\": 1, \"partition\": %d}".formatted(i));
    }

    private static void produce(BrokerProcess broker, String topic) {
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, new byte[500]));
            }
        }
    }

    /// The directory of partition 0, without copies that are on the way.
    private static String directoryOf(Admin admin, String topic) {
        var node = TestTopics.get(admin.describeLogDirs(List.of(1)).allDescriptions())
                .getOrDefault(1, Map.of());
        assertEquals(2, node.size());
        var partition = new TopicPartition(topic, 0);
        var directories = node.entrySet().stream()
                .filter(dir -> dir.getValue().replicaInfos().containsKey(partition)
                        && !dir.getValue().replicaInfos().get(partition).isFuture())
                .map(Map.Entry::getKey)
                .toList();
        assertTrue(directories.size() <= 1, directories.toString());
        return directories.isEmpty() ? "" : directories.getFirst();
    }
}
