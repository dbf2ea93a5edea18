package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.DiskFile;
import io.millrace.disk.DiskFullException;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.ManualFileIoExecutor;
import io.millrace.disk.local.LocalDisk;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.log.directory.StoredPartition;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.OffsetCheckpoints;
import io.millrace.model.metrics.Metrics;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogDirectoryTest {

    private final LogFixture rig = new LogFixture();

    private LogDirectory second(NodeIdentity identity) throws IOException {
        var tools = new LogDirDependencies(
                rig.disk,
                rig.clock,
                Metrics.NONE,
                new ManualFileIoExecutor(),
                () -> new Uuid(5, 5),
                LogDirLimits.DEFAULT);
        return LogDirectory.open(rig.dir, identity, tools);
    }

    /// The first attempt created the partition directory, and then the disk was full.
    @Test
    void theNameOfANewPartitionIsOnTheDiskWhicheverAttemptSucceeds() throws IOException {
        var isFull = new AtomicBoolean();
        var synced = new ArrayList<Path>();
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public DiskFile openToAppend(Path file) throws IOException {
                if (isFull.get() && file.toString().contains("orders-1")) throw new DiskFullException("no space");
                return super.openToAppend(file);
            }

            @Override
            public void syncDirectory(Path directory) throws IOException {
                synced.add(directory);
                super.syncDirectory(directory);
            }
        };
        rig.open();
        isFull.set(true);
        assertThrows(IOException.class, () -> rig.openOther(1));
        assertTrue(rig.disk.isDirectory(rig.dir.resolve("orders-1")));
        isFull.set(false);
        synced.clear();
        rig.openOther(1);
        assertTrue(synced.contains(rig.dir), synced::toString);
    }

    @Test
    void aLogDirectoryBelongsToOneProcess() throws IOException {
        rig.open();
        var refused = assertThrows(IOException.class, () -> second(LogFixture.IDENTITY));
        assertTrue(refused.toString().contains("in use"), refused.toString());

        rig.close();
        second(LogFixture.IDENTITY).close();
    }

    @Test
    void aLogDirectoryBelongsToOneNodeOfOneCluster() throws IOException {
        rig.open();
        var id = rig.logDirectory().directoryId();
        rig.close();
        for (var other : List.of(new NodeIdentity("other", 1), new NodeIdentity("test-cluster", 2))) {
            var refused = assertThrows(IOException.class, () -> second(other));
            assertTrue(refused.toString().contains("belongs to node 1 of cluster test-cluster"));
        }
        assertEquals(Optional.of(LogFixture.IDENTITY), LogDirectory.identity(rig.dir, rig.disk));
        rig.open();
        assertEquals(id, rig.logDirectory().directoryId());
    }

    @Test
    void aMissingOrIncompleteIdentityIsRestored() throws IOException {
        rig.open();
        rig.logDirectory().onRegistered();
        var id = rig.logDirectory().directoryId();
        rig.close();
        var file = rig.dir.resolve("meta.properties");
        var complete = bytesOf(file);
        for (int length = 0; length <= complete.length; length++) {
            rig.disk.replaceContent(file, Arrays.copyOf(Arrays.copyOf(complete, length), complete.length));
            assertEquals(Optional.of(LogFixture.IDENTITY), LogDirectory.identity(rig.dir, rig.disk), "after " + length);
        }
        rig.disk.delete(file);
        assertEquals(Optional.of(LogFixture.IDENTITY), LogDirectory.identity(rig.dir, rig.disk));
        rig.open();
        assertEquals(id, rig.logDirectory().directoryId());
        rig.logDirectory().onRegistered();
        assertArrayEquals(complete, bytesOf(file));
    }

    @Test
    void anIdentityThatContradictsItsBackupIsRefused() throws IOException {
        rig.open();
        rig.logDirectory().onRegistered();
        rig.close();
        var file = rig.dir.resolve("meta.properties");
        var edited = new String(bytesOf(file), StandardCharsets.UTF_8).replace("node.id=1", "node.id=2");
        rig.disk.replaceContent(file, edited.getBytes(StandardCharsets.UTF_8));
        var refused = assertThrows(IOException.class, () -> LogDirectory.identity(rig.dir, rig.disk));
        assertTrue(refused.toString().contains("the data there belongs to node 1"), refused.toString());
    }

    @Test
    void noNewIdentityIsWrittenBesideExistingPartitions() throws IOException {
        rig.open();
        rig.close();
        var file = rig.dir.resolve("meta.properties");
        rig.disk.replaceContent(file, new byte[0]);
        assertTrue(assertThrows(IOException.class, () -> second(LogFixture.IDENTITY))
                .toString()
                .contains("is empty"));
        rig.disk.delete(file);
        assertTrue(assertThrows(IOException.class, () -> second(LogFixture.IDENTITY))
                .toString()
                .contains("meta.properties is missing"));
        assertFalse(rig.disk.exists(file));
    }

    private byte[] bytesOf(Path file) throws IOException {
        var bytes = AtomicTextFile.readBytes(rig.disk, file);
        var copy = new byte[bytes.remaining()];
        bytes.get(copy);
        return copy;
    }

    /// A node may stop while its partitions are still being opened.
    @Test
    void aLogMayBeOpenedForALoopThatHasEnded() throws IOException {
        rig.open();
        Executor ended = _ -> {
            throw new RejectedExecutionException("the loop has ended");
        };
        var outcome = new AtomicReference<LogOpenResult>();
        rig.logDirectory().openLog(new Uuid(3, 3), "late", 0, rig.config, ended, outcome::set);
        assertNull(outcome.get());
        rig.close();
    }

    @Test
    void aNewLogDirectoryHasNoIdentity() throws IOException {
        assertEquals(Optional.empty(), LogDirectory.identity(rig.dir, rig.disk));
    }

    @Test
    void partitionsAreFoundByTheirDirectories() throws IOException {
        rig.open();
        rig.close();
        for (var strange : List.of("orders", "orders-x", "orders-01", "or/ders-1", "__x-2147483648", "bare-1")) {
            rig.disk.createDirectories(rig.dir.resolve(strange));
        }
        rig.disk.createDirectories(rig.dir.resolve("broken-0"));
        rig.disk.replaceContent(
                rig.dir.resolve("broken-0").resolve(LogFileNames.PARTITION_METADATA), new byte[] {1, 2});
        rig.open();

        var dir = rig.dir.resolve("orders-0");
        assertEquals(
                List.of(new StoredPartition(LogFixture.TOPIC, 0, LogFixture.TOPIC_ID, dir)),
                rig.logDirectory().storedPartitions());
        assertTrue(rig.disk.exists(rig.dir.resolve("bare-1")));
    }

    @Test
    void aLogCanBeOpenedOnlyOnce() throws IOException {
        rig.open();
        assertInstanceOf(LogOpenResult.Failed.class, rig.openLog());
        rig.log().close();
        assertInstanceOf(LogOpenResult.Ready.class, rig.openLog());
    }

    @Test
    void theDirectoryOfAnEarlierTopicIsRenamedAndNeverDeleted() throws IOException {
        rig.open();
        rig.log().close();
        var outcome = new AtomicReference<LogOpenResult>();
        rig.logDirectory().openLog(new Uuid(3, 3), LogFixture.TOPIC, 0, rig.config, Runnable::run, outcome::set);
        var ready = assertInstanceOf(LogOpenResult.Ready.class, outcome.get());
        assertEquals(0, ready.log().endOffset());

        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
        assertTrue(rig.disk.exists(rig.dir.resolve("orders-0")), "a delete names the topic by its id");
        var stray = rig.dir.resolve("orders-0." + LogFixture.TOPIC_ID + "-stray");
        assertTrue(rig.disk.isDirectory(stray), "the earlier topic's data is kept");
    }

    @Test
    void anEarlierTopicThatIsSetAsideTwiceKeepsBothDirectories() throws IOException {
        rig.open().close();
        for (var topicId : List.of(new Uuid(3, 3), LogFixture.TOPIC_ID, new Uuid(4, 4))) {
            var outcome = new AtomicReference<LogOpenResult>();
            rig.logDirectory().openLog(topicId, LogFixture.TOPIC, 0, rig.config, Runnable::run, outcome::set);
            assertInstanceOf(LogOpenResult.Ready.class, outcome.get()).log().close();
        }
        for (var id : List.of("", "-2"))
            assertTrue(rig.disk.isDirectory(rig.dir.resolve("orders-0." + LogFixture.TOPIC_ID + id + "-stray")));
    }

    @Test
    void aMoveKeepsAReplicaInConflictThatCouldNotBeMarked() throws IOException {
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public DiskFile openToAppend(Path file) throws IOException {
                if (file.endsWith(LogFileNames.CONFLICT)) throw new IOException("no inode is left");
                return super.openToAppend(file);
            }
        };
        rig.open();
        rig.logDirectory().strays().markConflict(rig.log());
        rig.log().close();

        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);

        var stray = rig.disk.list(rig.dir).stream()
                .filter(name -> name.endsWith("-stray"))
                .findAny();
        var kept = rig.dir.resolve(stray.orElseThrow());
        assertEquals(List.of("00000000000000000000.log", "topic-id." + LogFixture.TOPIC_ID), rig.disk.list(kept));

        rig.logDirectory().strays().deleteOfDeletedTopics(id -> !id.equals(LogFixture.TOPIC_ID));
        assertTrue(rig.disk.exists(kept));
        rig.logDirectory().strays().deleteOfDeletedTopics(LogFixture.TOPIC_ID::equals);
        assertFalse(rig.disk.exists(kept));
    }

    /// On a real disk, where names are limited to 255 bytes.
    @Test
    void aTopicWithTheLongestNameIsDeletedAndRecreated(@TempDir Path temp) throws IOException {
        var name = "n".repeat(249);
        var tools = new LogDirDependencies(
                new LocalDisk(),
                rig.clock,
                Metrics.NONE,
                new ManualFileIoExecutor(),
                Uuid::randomUuid,
                LogDirLimits.DEFAULT);
        var logDirectory = LogDirectory.open(temp.resolve("data"), LogFixture.IDENTITY, tools);
        open(logDirectory, new Uuid(3, 1), name);
        logDirectory.delete(new Uuid(3, 1), name, 0);
        assertEquals(List.of(), logDirectory.storedPartitions());

        open(logDirectory, new Uuid(3, 2), name).close();
        open(logDirectory, new Uuid(3, 3), name);
        assertEquals(
                List.of(new Uuid(3, 3)),
                logDirectory.storedPartitions().stream()
                        .map(StoredPartition::topicId)
                        .toList());
        logDirectory.close();
    }

    private Log open(LogDirectory logDirectory, Uuid topicId, String topic) {
        var outcome = new AtomicReference<LogOpenResult>();
        logDirectory.openLog(topicId, topic, 0, rig.config, Runnable::run, outcome::set);
        return assertInstanceOf(LogOpenResult.Ready.class, outcome.get()).log();
    }

    @Test
    void dataWithoutPartitionMetadataIsNotOpened() throws IOException {
        rig.open();
        rig.close();
        rig.disk.delete(rig.dir.resolve("orders-0").resolve(LogFileNames.PARTITION_METADATA));
        rig.disk.delete(rig.dir.resolve("orders-0").resolve(LogFileNames.TOPIC_ID_PREFIX + LogFixture.TOPIC_ID));
        assertInstanceOf(LogOpenResult.Failed.class, rig.tryOpen());
        assertEquals(List.of(), rig.logDirectory().storedPartitions());
        assertTrue(rig.disk.exists(rig.file(0, ".log")));
    }

    @Test
    void aDeletedPartitionIsRenamedAtOnceAndRemovedLater() throws IOException {
        var log = rig.open();
        log.append(LogFixture.batch(1, 10, 1), 1);
        log.write();
        var slice = log.reader().readBlocking(0, 9, 100, true).orElseThrow().fileSlice();
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);

        assertThrows(IOException.class, () -> log.append(LogFixture.batch(1, 10, 1), 1));
        assertEquals(List.of(), rig.logDirectory().storedPartitions());
        var gone = rig.disk.list(rig.dir).stream()
                .filter(name -> name.endsWith("-delete"))
                .toList();
        assertEquals(1, gone.size());
        assertTrue(gone.getFirst().matches("orders-0\\.[0-9a-f]{32}-delete"), gone.getFirst());
        assertEquals(71 + 10, slice.readFully().remaining() + 3, "sent from the file that has no name");
        slice.release();

        assertEquals(0, ((LogOpenResult.Ready) rig.openLog()).log().endOffset());
        rig.work.runDelayed();
        assertFalse(rig.disk.exists(rig.dir.resolve(gone.getFirst())));
        assertTrue(rig.disk.exists(rig.dir.resolve("orders-0")));
    }

    @Test
    void interruptedDeletionsAreCompletedAtTheNextStart() throws IOException {
        rig.open();
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
        rig.kill();
        rig.open();
        assertTrue(rig.disk.list(rig.dir).stream().noneMatch(name -> name.endsWith("-delete")));
    }

    @Test
    void aLaterTopicOfTheSameNameStartsEmpty() throws IOException {
        var log = rig.open();
        for (int i = 0; i < 10; i++) log.append(LogFixture.batch(1, 10, 1), 1);
        log.write();
        rig.work.runEverything();
        log.advanceStartOffset(5);
        rig.close();
        rig.open();
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
        rig.kill();
        var again = rig.open();
        assertEquals(0, again.startOffset());
        assertEquals(0, again.endOffset());
        assertEquals(0, again.recoveryPoint());
    }

    /// The earlier one could not be created again on a full disk, so only its directory is left.
    @Test
    void aLaterTopicStartsEmptyInAnEmptyDirectory() throws IOException {
        var log = rig.open();
        for (int i = 0; i < 10; i++) log.append(LogFixture.batch(1, 10, 1), 1);
        rig.close();
        var partitionDir = rig.dir.resolve("orders-0");
        for (var file : rig.disk.list(partitionDir)) rig.disk.delete(partitionDir.resolve(file));
        var logDirectory = second(LogFixture.IDENTITY);
        assertEquals(0, open(logDirectory, new Uuid(3, 3), LogFixture.TOPIC).endOffset());
        logDirectory.close();
    }

    @Test
    void checkpointsKeepPartitionsThatAreNotOpen() throws IOException {
        var log = rig.open();
        for (int i = 0; i < 10; i++) log.append(LogFixture.batch(1, 10, 1), 1);
        rig.close();
        var logDirectory = second(LogFixture.IDENTITY);
        var outcome = new AtomicReference<LogOpenResult>();
        logDirectory.openLog(new Uuid(3, 3), "other", 2, rig.config, Runnable::run, outcome::set);
        ((LogOpenResult.Ready) outcome.get()).log().append(LogFixture.batch(1, 10, 1), 1);
        logDirectory.close();

        var text =
                new String(rig.disk.bytes(rig.dir.resolve(OffsetCheckpoints.RECOVERY_POINTS)), StandardCharsets.UTF_8);
        assertEquals(
                "0\n3\norders 0 10\nother 2 1\n__seal.2.c2218be2 0 00\n"
                        .lines()
                        .sorted()
                        .toList(),
                text.lines().sorted().toList());
    }

    @Test
    void aClosedLogDirectoryOpensNoLog() throws IOException {
        rig.open();
        var logDirectory = rig.logDirectory();
        rig.close();
        var outcome = new AtomicReference<LogOpenResult>();
        logDirectory.openLog(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0, rig.config, Runnable::run, outcome::set);
        assertInstanceOf(LogOpenResult.Failed.class, outcome.get());
    }

    /// A power failure may undo the rename. A directory without its topic id would block the next topic of its
    /// name.
    @Test
    void theFilesOfADeletedPartitionStayUntilItsRenameIsDurable() throws IOException {
        var renamed = new ArrayList<Path>();
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public void rename(Path from, Path to) throws IOException {
                super.rename(from, to);
                if (from.endsWith("orders-0")) renamed.add(to);
            }

            @Override
            public void syncDirectory(Path directory) throws IOException {
                if (!renamed.isEmpty()) throw new IOException("the disk has failed");
                super.syncDirectory(directory);
            }
        };
        rig.open();

        rig.logDirectory().delete(rig.topicId, LogFixture.TOPIC, 0);
        rig.work.runEverything();
        rig.work.runDelayed();

        assertTrue(rig.disk.exists(renamed.getFirst().resolve(LogFileNames.PARTITION_METADATA)));
    }
}
