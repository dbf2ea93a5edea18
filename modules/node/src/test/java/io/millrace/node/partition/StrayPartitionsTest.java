package io.millrace.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.millrace.config.ConfigValues;
import io.millrace.disk.local.LocalDisk;
import io.millrace.log.config.LogConfig;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.directory.LogRequest;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.log.directory.StoredPartition;
import io.millrace.logdir.PartitionMetadataFile;
import io.millrace.logdir.PartitionName;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.model.metrics.Metrics;
import io.millrace.node.startup.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Partition directories that the cluster does not assign to this node.
class StrayPartitionsTest {

    private static final int NODE = 7;
    private static final Uuid ORDERS = new Uuid(4, 4);

    private static final ClusterImage IMAGE = ClusterImage.EMPTY.after(
            List.of(
                    new TopicCreated(ORDERS, "orders"),
                    new PartitionCreated(ORDERS, 0, PartitionState.ofReplicas(List.of(NODE))),
                    new PartitionCreated(ORDERS, 1, PartitionState.ofReplicas(List.of(8)))),
            1);

    private static StoredPartition found(int partition, Uuid topicId) {
        return new StoredPartition("orders", partition, topicId, Path.of("/data/orders-" + partition));
    }

    @Test
    void anAssignedPartitionIsNotStray() {
        assertEquals(List.of(), StrayPartitions.findStrays(List.of(found(0, ORDERS)), IMAGE, NODE));
    }

    @Test
    void partitionsOfOtherNodesAndUnknownOrReplacedTopicsAreStray() {
        var unknown = List.of(found(1, ORDERS), found(2, ORDERS), found(0, new Uuid(5, 5)));
        assertEquals(unknown, StrayPartitions.findStrays(unknown, IMAGE, NODE));
    }

    @Test
    void theFirstStraysAreNamedAndTheOthersCounted() {
        var two = List.of(found(0, ORDERS), found(1, ORDERS));
        assertEquals(
                "stray partition directories: /data/orders-0, /data/orders-1. "
                        + "The cluster does not know their topics: "
                        + "they are kept, but not served; delete them if their data is not needed",
                StrayPartitions.warning(two));
        var many = IntStream.range(0, 12).mapToObj(i -> found(i, ORDERS)).toList();
        assertEquals(true, StrayPartitions.warning(many).contains("/data/orders-9 and 2 more. The cluster"));
    }

    /// The partition has started over on node 8 in leader epoch 5, while this node was down.
    @ParameterizedTest
    @CsvSource({"4, 1", "5, 0"})
    void aMovedPartitionIsSetAsideIfItsRecordsWereGivenUp(int lastEpoch, long strays, @TempDir Path dir)
            throws Exception {
        try (var folder = folder(dir)) {
            make(folder, "orders", ORDERS);
        }
        Files.writeString(dir.resolve("orders-0/leader-epoch-checkpoint"), "0\n1\n%d 0\n".formatted(lastEpoch));
        var anew = new PartitionState(List.of(8), List.of(8), List.of(), 8, 5, 5).asUnclean(ClusterLevel.NEWEST);
        var image = IMAGE.after(List.of(new PartitionChanged(ORDERS, 0, anew)), 2);
        try (var folder = folder(dir)) {
            var directories = LogDirectories.of(folder);
            var moved = new LinkedBlockingQueue<StoredPartition>();
            StrayPartitions.cleanUp(directories, () -> image, NODE, moved::add, _ -> {});
            assertTimeoutPreemptively(Duration.ofSeconds(30), () -> {
                directories.delete(new PartitionId(ORDERS, moved.take().partition()), "orders");
                while (Files.exists(dir.resolve("orders-0"))) LockSupport.parkNanos(1_000_000);
            });
        }
        try (var files = Files.list(dir)) {
            assertEquals(
                    strays,
                    files.filter(file -> file.toString().endsWith("-stray")).count());
        }
    }

    /// The node stopped after the topic was deleted, but before its partition directory was.
    @Test
    void onlyPartitionsOfDeletedTopicsAreDeletedAtStartup(@TempDir Path dir) throws Exception {
        var bills = new Uuid(6, 6);
        try (var folder = folder(dir)) {
            make(folder, "orders", ORDERS);
            make(folder, "bills", bills);
        }
        var image = IMAGE.after(List.of(new TopicDeleted(ORDERS)), 2);
        try (var folder = folder(dir)) {
            StrayPartitions.cleanUp(
                    LogDirectories.of(folder), () -> image, NODE, stray -> fail(stray.toString()), _ -> {});
            assertTimeoutPreemptively(Duration.ofSeconds(30), () -> {
                while (Files.exists(dir.resolve("orders-0"))) LockSupport.parkNanos(1_000_000);
            });
            assertEquals(
                    List.of(bills),
                    folder.storedPartitions().stream()
                            .map(StoredPartition::topicId)
                            .toList());
        }
    }

    /// The topic was deleted and created again, and a restore has brought back one file of the earlier topic.
    @ParameterizedTest
    @ValueSource(strings = {"main", "second"})
    void anEarlierTopicIdDoesNotGetTheDirectoryOfALiveTopicDeleted(String disk, @TempDir Path parent) throws Exception {
        var earlier = new Uuid(6, 6);
        var main = parent.resolve("main");
        var second = parent.resolve("second");
        var dir = parent.resolve(disk);
        try (var directories = open(main, second)) {
            make(directories);
        }
        for (var other : List.of(main, second))
            if (Files.exists(other.resolve("orders-0"))) Files.move(other.resolve("orders-0"), dir.resolve("orders-0"));
        try (var directories = open(main, second)) {
            make(directories);
        }
        PartitionMetadataFile.write(new LocalDisk(), dir.resolve("orders-0"), earlier);
        // it is passed on last, and so shows the end of the search
        Files.createFile(dir.resolve("postponed-replay." + ORDERS + "-1"));
        var image = IMAGE.after(List.of(new TopicCreated(earlier, "earlier"), new TopicDeleted(earlier)), 2);
        try (var directories = open(main, second)) {
            var moved = new LinkedBlockingQueue<StoredPartition>();
            StrayPartitions.cleanUp(directories, () -> image, NODE, moved::add, _ -> {});
            assertNotNull(moved.poll(30, TimeUnit.SECONDS));
            make(directories);
        }
        try (var files = Files.list(dir)) {
            var names = files.map(file -> file.getFileName().toString());
            assertEquals(
                    List.of("orders-0"),
                    names.filter(name -> name.startsWith("orders")).toList());
        }
    }

    /// The partition moved to another node while this one was down.
    @Test
    void partitionsOfOtherNodesArePassedOn(@TempDir Path dir) throws Exception {
        try (var folder = folder(dir)) {
            make(folder, "orders", ORDERS);
            var image = IMAGE.after(List.of(new PartitionChanged(ORDERS, 0, PartitionState.ofReplicas(List.of(8)))), 2);
            var moved = new LinkedBlockingQueue<StoredPartition>();
            StrayPartitions.cleanUp(LogDirectories.of(folder), () -> image, NODE, moved::add, _ -> {});
            assertEquals(found(0, ORDERS).topicId(), moved.take().topicId());
        }
    }

    /// The write-ahead log had records of it, but its directory was deleted already.
    @Test
    void thePostponedRecordsOfAMovedPartitionArePassedOn(@TempDir Path dir) throws Exception {
        try (var folder = folder(dir)) {
            for (int partition = 0; partition < 2; partition++)
                Files.createFile(dir.resolve("postponed-replay." + ORDERS + "-" + partition));
            var moved = new LinkedBlockingQueue<StoredPartition>();
            StrayPartitions.cleanUp(LogDirectories.of(folder), () -> IMAGE, NODE, moved::add, _ -> {});
            assertEquals(
                    new StoredPartition("orders", 1, ORDERS, dir.resolve("orders-1")),
                    moved.poll(30, TimeUnit.SECONDS));
            assertEquals(0, moved.size(), "the other one is assigned to this node");
        }
    }

    /// A disk was missing, and returns before the partition is restored on the other one.
    @Test
    void anOldCopyIsDeletedOnceTheRestoredOneIsInSync(@TempDir Path dir) throws Exception {
        var main = dir.resolve("main");
        var second = dir.resolve("second");
        var third = dir.resolve("third");
        var copy = second.resolve("orders-0");
        var partition = new PartitionId(ORDERS, 0);
        try (var directories = open(main, second)) {
            make(directories);
        }
        if (!Files.exists(copy)) Files.move(main.resolve("orders-0"), copy);
        try (var directories = open(main, second)) {
            make(directories);
        }
        try (var directories = open(main, third)) {
            directories.onLossReported(List.of(partition), Map.of());
            make(directories);
        }
        var catchingUp = new PartitionState(List.of(8, NODE), List.of(8), List.of(), 8, 1, 1);
        var image = new AtomicReference<>(IMAGE.after(List.of(new PartitionChanged(ORDERS, 0, catchingUp)), 2));
        try (var directories = open(main, second, third)) {
            var timer = new LinkedBlockingQueue<Runnable>();
            StrayPartitions.cleanUp(directories, image::get, NODE, stray -> fail(stray.toString()), timer::add);
            var check = timer.poll(30, TimeUnit.SECONDS);
            assertNotNull(check, "the copy is checked again");
            assertTrue(Files.exists(copy));
            var inSync = new PartitionState(List.of(8, NODE), List.of(8, NODE), List.of(), 8, 1, 2);
            image.set(image.get().after(List.of(new PartitionChanged(ORDERS, 0, inSync)), 3));
            check.run();
            assertTimeoutPreemptively(Duration.ofSeconds(30), () -> {
                while (Files.exists(copy)) LockSupport.parkNanos(1_000_000);
            });
        }
    }

    private static LogDirectories open(Path... dirs) throws IOException {
        return LogDirectories.open(List.of(dirs), new NodeIdentity("cluster", NODE), _ -> dependencies());
    }

    private static void make(LogDirectories directories) throws InterruptedException {
        var outcome = new LinkedBlockingQueue<LogOpenResult>();
        var request = new LogRequest(
                new PartitionName("orders", 0),
                ORDERS,
                LogConfig.from(ConfigValues.EMPTY),
                LogRequest.EarlierRecords.POSSIBLE,
                Runnable::run);
        directories.openLog(request, new LogDirectories.Placement(true, true, false), outcome::add);
        assertInstanceOf(LogOpenResult.Ready.class, outcome.take());
    }

    private static LogDirDependencies dependencies() {
        return LogDirDependencies.forProduction(
                new LocalDisk(), new SystemClock(), Metrics.NONE, LogDirLimits.DEFAULT, 2);
    }

    private static LogDirectory folder(Path dir) throws IOException {
        return LogDirectory.open(dir, new NodeIdentity("cluster", NODE), dependencies());
    }

    private static void make(LogDirectory folder, String topic, Uuid id) throws InterruptedException {
        var outcome = new LinkedBlockingQueue<LogOpenResult>();
        folder.openLog(id, topic, 0, LogConfig.from(ConfigValues.of(Map.of())), Runnable::run, outcome::add);
        assertInstanceOf(LogOpenResult.Ready.class, outcome.take());
    }
}
