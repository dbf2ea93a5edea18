package io.millrace.log.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import io.millrace.disk.DiskFullException;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.ManualFileIoExecutor;
import io.millrace.disk.MemoryDisk;
import io.millrace.disk.TestClock;
import io.millrace.disk.TransientDiskException;
import io.millrace.log.Log;
import io.millrace.log.LogFixture;
import io.millrace.log.config.LogConfig;
import io.millrace.logdir.PartitionName;
import io.millrace.model.LogDirStatus;
import io.millrace.model.PartitionId;
import io.millrace.model.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// A node with several log directories, each on a disk of its own.
class LogDirectoriesTest {

    private static final Path MAIN = Path.of("/main");
    private static final Path SECOND = Path.of("/second");
    private static final Path THIRD = Path.of("/third");
    private static final long MIB = 1 << 20;

    private final TestClock clock = new TestClock();
    private final Map<Path, MemoryDisk> disks = new HashMap<>();
    private final List<ManualFileIoExecutor> executors = new ArrayList<>();

    /// Where the disks of log directories are mounted; missing if they are on the file system of `/`.
    private final Map<Path, Path> mountPoints = new HashMap<>();

    private NodeIdentity identity = LogFixture.IDENTITY;
    private long ids;

    private MemoryDisk disk(Path dir) {
        return disks.computeIfAbsent(dir, _ -> new MemoryDisk(clock));
    }

    private LogDirectories open(Path... dirs) throws IOException {
        return LogDirectories.open(List.of(dirs), identity, dir -> dependencies(mounted(dir)));
    }

    private Disk mounted(Path dir) {
        return new ForwardingDisk(disk(dir)) {
            @Override
            public Path mountPoint(Path path) {
                return mountPoints.getOrDefault(dir, Path.of("/"));
            }
        };
    }

    private LogDirDependencies dependencies(Disk disk) {
        var executor = new ManualFileIoExecutor();
        executors.add(executor);
        var limits = LogDirLimits.DEFAULT.withReserveBytes(0);
        return new LogDirDependencies(disk, clock, Metrics.NONE, executor, () -> new Uuid(77, ++ids), limits);
    }

    private static PartitionId id(int partition) {
        return new PartitionId(LogFixture.TOPIC_ID, partition);
    }

    private static LogOpenResult openLog(
            LogDirectories directories, int partition, boolean hasLeader, boolean mayBeAnywhere) {
        var request = new LogRequest(
                new PartitionName(LogFixture.TOPIC, partition),
                LogFixture.TOPIC_ID,
                LogConfig.from(ConfigValues.EMPTY),
                LogRequest.EarlierRecords.POSSIBLE,
                Runnable::run);
        var result = new AtomicReference<LogOpenResult>();
        directories.openLog(request, new LogDirectories.Placement(hasLeader, mayBeAnywhere, true), result::set);
        return result.get();
    }

    private static Log openLog(LogDirectories directories, int partition) {
        return assertInstanceOf(LogOpenResult.Ready.class, openLog(directories, partition, true, true))
                .log();
    }

    /// Opens partitions until one is in `dir`, appends a record to it, and shuts down.
    private int writeTo(Path dir, Path... dirs) throws IOException {
        try (var directories = open(dirs)) {
            for (int partition = 0; partition < 20; partition++) {
                var log = openLog(directories, partition);
                if (!log.logDir().equals(dir)) continue;
                log.append(LogFixture.batch(1, 10, 0));
                return partition;
            }
        }
        throw new AssertionError("no partition is in " + dir);
    }

    @Test
    void aDiskOnProbationIsNoReasonToDisconnectClients() throws IOException {
        try (var directories = open(MAIN, SECOND)) {
            try (var _ = directories.all().get(1).stallDetector().begin()) {
                for (int i = 0; i < 5; i++) {
                    assertEquals(Optional.empty(), directories.stallReason());
                    clock.advance(500);
                }
                assertEquals(Optional.of("the disk of /second does not respond"), directories.stallReason());
            }
            assertEquals(Optional.empty(), directories.stallReason());
            assertEquals(LogDirStatus.State.STALLED, directories.status().state());
        }
    }

    @Test
    void newLogsAreSpreadByFreeSpace() throws IOException {
        disk(MAIN).setCapacity(100 * MIB);
        disk(SECOND).setCapacity(300 * MIB);
        try (var directories = open(MAIN, SECOND)) {
            for (int partition = 0; partition < 40; partition++) openLog(directories, partition);
            assertEquals(10, directories.main().logCount(), 1);
            assertEquals(30, directories.all().get(1).logCount(), 1);
        }
    }

    @Test
    void aLogIsFoundAgainWhateverTheFreeSpace() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        disk(SECOND).setCapacity(20 * MIB);
        try (var directories = open(MAIN, SECOND)) {
            var log = openLog(directories, partition);
            assertEquals(SECOND, log.logDir());
            assertEquals(1, log.endOffset());
        }
    }

    @Test
    void allNewLogsAreInTheMainDirectoryWhileOlderReleasesMayReturn() throws IOException {
        try (var directories = open(MAIN, SECOND)) {
            for (int partition = 0; partition < 10; partition++)
                assertInstanceOf(LogOpenResult.Ready.class, openLog(directories, partition, true, false));
            assertEquals(10, directories.main().logCount());
        }
    }

    @Test
    void theLogsOfAReplacedDiskAreLostAndBeginAnewOnlyWithALeader() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        disks.remove(SECOND);
        try (var directories = open(MAIN, SECOND)) {
            assertTrue(directories.lostPartitions().contains(id(partition)));
            assertOffline(directories, partition);
            directories.onLossReported(directories.lostPartitions(), Map.of());
            assertEquals(List.of(), directories.lostPartitions());
            assertInstanceOf(LogOpenResult.Failed.class, openLog(directories, partition, false, true), "no leader");
            assertEquals(0, openLog(directories, partition).endOffset());
        }
    }

    /// The directory may be the mount point of a disk that returns.
    @Test
    void newPartitionsAvoidAnEmptyDirectoryWhilePartitionsAreMissingThere() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        var unmounted = disks.remove(SECOND);
        for (int start = 0; start < 2; start++) {
            try (var directories = open(MAIN, SECOND)) {
                var second = directories.all().get(1);
                assertTrue(directories.missingPartitions(second).contains(id(partition)));
                directories.onLossReported(directories.lostPartitions(), Map.of());
                for (int other = 100; other < 110; other++)
                    assertEquals(MAIN, openLog(directories, other).logDir());
                var refused =
                        assertInstanceOf(LogOpenResult.Failed.class, openLog(directories, partition, false, true));
                assertEquals(
                        "/second is missing. Mount it, then restart the node.",
                        refused.cause().getMessage());
            }
        }
        var mountPoint = disks.put(SECOND, unmounted);
        try (var directories = open(MAIN, SECOND)) {
            assertEquals(
                    List.of(), directories.missingPartitions(directories.all().get(1)));
            assertEquals(1, openLog(directories, partition).endOffset());
        }
        disks.put(SECOND, mountPoint);
        try (var directories = open(MAIN, SECOND)) {
            var second = directories.all().get(1);
            directories.onLossReported(directories.lostPartitions(), Map.of());
            for (var missing : directories.missingPartitions(second)) openLog(directories, missing.index());
            assertEquals(List.of(), directories.missingPartitions(second), "they were restored");
            for (int other = 200; other < 220; other++) openLog(directories, other);
            assertTrue(second.logCount() > 5, "the replaced disk is used");
        }
    }

    @Test
    void nothingIsRestoredOntoTheMountPointOfAMissingDisk() throws IOException {
        mountPoints.put(SECOND, SECOND);
        int partition = writeTo(SECOND, MAIN, SECOND);
        var unmounted = disks.remove(SECOND);
        mountPoints.clear();
        try (var directories = open(MAIN, SECOND)) {
            assertTrue(String.valueOf(directories.unavailable().get(SECOND)).contains("not mounted"));
            assertEquals(List.of(), directories.lostPartitions());
            assertOffline(directories, partition);
            assertTrue(!disk(SECOND).exists(SECOND.resolve(MetaProperties.FILE)), "nothing is written there");
        }
        disks.put(SECOND, unmounted);
        mountPoints.put(SECOND, SECOND);
        try (var directories = open(MAIN, SECOND)) {
            assertEquals(1, openLog(directories, partition).endOffset());
        }
    }

    @Test
    void aNewDiskInTheSamePlaceIsUsed() throws IOException {
        mountPoints.put(SECOND, SECOND);
        int partition = writeTo(SECOND, MAIN, SECOND);
        disks.remove(SECOND);
        try (var directories = open(MAIN, SECOND)) {
            assertEquals(Map.of(), directories.unavailable());
            assertTrue(directories.lostPartitions().contains(id(partition)));
        }
    }

    @Test
    void aDirectoryMayBeOnAnotherFileSystemAfterAStartWithoutIt() throws IOException {
        mountPoints.put(SECOND, SECOND);
        writeTo(SECOND, MAIN, SECOND);
        disks.remove(SECOND);
        mountPoints.clear();
        open(MAIN).close();
        try (var directories = open(MAIN, SECOND)) {
            assertEquals(Map.of(), directories.unavailable());
        }
    }

    /// Until the next start, the partition would be in the memory in one directory, and on the disk in another.
    @Test
    void anAssignmentThatCannotBeWrittenIsNotMade() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        var full = new AtomicBoolean();
        var main = new ForwardingDisk(disk(MAIN)) {
            @Override
            public void rename(Path from, Path to) throws IOException {
                if (full.get() && to.endsWith(DirectoryAssignments.FILE)) throw new DiskFullException("no space");
                super.rename(from, to);
            }
        };
        try (var directories = LogDirectories.open(
                List.of(MAIN, SECOND), identity, dir -> dependencies(dir.equals(MAIN) ? main : disk(dir)))) {
            var log = openLog(directories, partition);
            var request = new LogRequest(
                    log.name(), log.topicId(), log.config(), LogRequest.EarlierRecords.UNNEEDED, Runnable::run);
            var copy = new AtomicReference<LogOpenResult>();
            directories.copies().open(request, directories.main(), copy::set);
            var opened = assertInstanceOf(LogOpenResult.Ready.class, copy.get()).log();
            full.set(true);
            var failure = new AtomicReference<IOException>();
            directories.copies().replace(log, opened, Runnable::run, failure::set);
            assertInstanceOf(DiskFullException.class, failure.get());
            assertTrue(directories.copies().isValid(stored(partition, SECOND)));
            assertTrue(!directories.copies().isValid(stored(partition, MAIN)));
            assertTrue(!directories.copies().wasReplaced(stored(partition, SECOND)));
            assertEquals(directories.main(), directories.copies().moveTarget(id(partition)), "the move continues");
            full.set(false);
            assertEquals(SECOND, openLog(directories, partition).logDir());
        }
    }

    private static StoredPartition stored(int partition, Path dir) {
        var name = new PartitionName(LogFixture.TOPIC, partition);
        return new StoredPartition(LogFixture.TOPIC, partition, LogFixture.TOPIC_ID, dir.resolve(name.directoryName()));
    }

    @Test
    void aDirectoryThatIsFullWhenTheNodeRegistersStaysInUse() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        var full = new ForwardingDisk(disk(SECOND)) {
            boolean isFull;

            @Override
            public DiskFile openToAppend(Path file) throws IOException {
                if (isFull) throw new DiskFullException("no space");
                return super.openToAppend(file);
            }
        };
        disk(SECOND).delete(SECOND.resolve("meta.properties.backup"));
        try (var directories = LogDirectories.open(
                List.of(MAIN, SECOND), identity, dir -> dependencies(dir.equals(SECOND) ? full : disk(dir)))) {
            full.isFull = true;
            directories.onRegistered();
            full.isFull = false;
            assertEquals(LogDirStatus.WRITABLE, directories.all().get(1).status());
            assertEquals(1, openLog(directories, partition).endOffset());
        }
    }

    @Test
    void aDirectoryThatCannotBeListedForAMomentStaysInUse() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        var busy = new ForwardingDisk(disk(SECOND)) {
            boolean isBusy;

            @Override
            public List<String> list(Path directory) throws IOException {
                if (isBusy) throw new TransientDiskException("Too many open files");
                return super.list(directory);
            }
        };
        var directory = LogDirectory.open(SECOND, identity, dependencies(busy));
        busy.isBusy = true;
        var relocated = RelocatedPartitions.in(
                List.of(directory), LogDirectories.of(directory).copies());
        var name = new PartitionName(LogFixture.TOPIC, partition);
        assertThrows(TransientDiskException.class, () -> relocated.find(LogFixture.TOPIC_ID, name, null, true));
        busy.isBusy = false;
        assertEquals(directory, relocated.find(LogFixture.TOPIC_ID, name, null, true));
        assertEquals(LogDirStatus.WRITABLE, directory.status());
        directory.close();
    }

    @Test
    void aDirectoryThatIsNotConfiguredAnyMoreIsLostAndMayReturn() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        try (var directories = open(MAIN)) {
            assertOffline(directories, partition);
            directories.onLossReported(directories.lostPartitions(), Map.of(id(partition), 7));
            assertEquals(Map.of(), directories.returnedPartitions());
        }
        try (var directories = open(MAIN, SECOND)) {
            assertEquals(Map.of(id(partition), 7), directories.returnedPartitions());
            directories.onReturnReported(List.of(id(partition)));
            assertEquals(Map.of(), directories.returnedPartitions());
            assertEquals(1, openLog(directories, partition).endOffset());
        }
        try (var directories = open(MAIN)) {
            assertTrue(directories.lostPartitions().contains(id(partition)), "the next loss is reported, too");
        }
    }

    @Test
    void anOldCopyIsRecognisedWhenItsDirectoryReturns() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        try (var directories = open(MAIN, THIRD)) {
            directories.onLossReported(directories.lostPartitions(), Map.of());
            var restored = openLog(directories, partition);
            restored.append(LogFixture.batch(1, 10, 0));
            restored.append(LogFixture.batch(1, 10, 0));
        }
        try (var directories = open(MAIN, SECOND, THIRD)) {
            assertEquals(2, openLog(directories, partition).endOffset());
            var copies = new ArrayList<StoredPartition>();
            for (var directory : directories.all())
                for (var stored : directory.storedPartitions()) if (stored.partition() == partition) copies.add(stored);
            assertEquals(2, copies.size());
            assertEquals(
                    List.of(SECOND),
                    copies.stream()
                            .filter(copy -> !directories.copies().isValid(copy)
                                    && directories.copies().wasReplaced(copy))
                            .map(copy -> copy.dir().getParent())
                            .toList());
        }
    }

    /// The node stopped between the end of a move and the deletion of the old log.
    @Test
    void anOldCopyIsNeededWhileTheValidOneCannotBeUsed() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        try (var directories = open(MAIN, SECOND)) {
            var old = new StoredPartition(
                    LogFixture.TOPIC, partition, LogFixture.TOPIC_ID, MAIN.resolve(LogFixture.TOPIC + "-" + partition));
            assertTrue(!directories.copies().isValid(old));
            assertTrue(!directories.copies().wasReplaced(old), "somebody may have put it there");
            assertTrue(directories.copies().hasUsableCopy(old));
            disk(SECOND).failWrites(_ -> true);
            var valid = openLog(directories, partition);
            valid.append(LogFixture.batch(1, 10, 0));
            assertThrows(IOException.class, valid::write);
            assertTrue(!directories.copies().hasUsableCopy(old));
            disk(SECOND).failWrites(null);
        }
    }

    @Test
    void aNewDirectoryHasNothingToLose() throws IOException {
        try (var directories = open(MAIN)) {
            directories.onRegistered();
        }
        try (var directories = open(MAIN, SECOND)) {
            assertTrue(directories.hasLostNothing());
        }
    }

    @Test
    void theLogsOfADirectoryThatCannotBeReadAreOfflineButNotLost() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        var broken = new ForwardingDisk(disk(SECOND)) {
            @Override
            public List<String> list(Path directory) throws IOException {
                throw new IOException("Input/output error");
            }
        };
        try (var directories = LogDirectories.open(
                List.of(MAIN, SECOND), identity, dir -> dependencies(dir.equals(SECOND) ? broken : disk(dir)))) {
            assertEquals(
                    Map.of(
                            SECOND,
                            "/second could not be opened: Input/output error. Repair it, then restart the node."),
                    directories.unavailable());
            assertEquals(List.of(), directories.lostPartitions());
            assertOffline(directories, partition);
            assertEquals(LogDirStatus.WRITABLE, directories.status());
        }
    }

    @Test
    void aDirectoryWithoutAnySpaceAtTheStartSaysWhatToDo() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        var full = new ForwardingDisk(disk(SECOND)) {
            @Override
            public List<String> list(Path directory) throws IOException {
                throw new DiskFullException("the disk is full");
            }
        };
        try (var directories = LogDirectories.open(
                List.of(MAIN, SECOND), identity, dir -> dependencies(dir.equals(SECOND) ? full : disk(dir)))) {
            var message = String.valueOf(directories.unavailable().get(SECOND));
            assertTrue(message.endsWith("Free some space on its disk, then restart the node."), message);
            var refused = assertInstanceOf(LogOpenResult.Failed.class, openLog(directories, partition, true, true));
            assertEquals(message, refused.cause().getMessage());
        }
    }

    @Test
    void aDirectoryFailsWithoutTheOthers() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        try (var directories = open(MAIN, SECOND)) {
            var failing = openLog(directories, partition);
            disk(SECOND).failWrites(_ -> true);
            failing.append(LogFixture.batch(1, 10, 0));
            assertThrows(IOException.class, failing::write);
            assertTrue(directories.canDoWithout(failing));
            assertEquals(LogDirStatus.WRITABLE, directories.status());
            var other = openLog(directories, 100);
            assertEquals(MAIN, other.logDir(), "new logs are on a disk that works");
            other.append(LogFixture.batch(1, 10, 0));
            other.write();
            failing.close();
            disk(SECOND).failWrites(null);
            var refused = assertInstanceOf(LogOpenResult.Failed.class, openLog(directories, partition, true, true));
            assertNotNull(refused.cause().getCause(), "why the disk has failed");
        }
    }

    /// Otherwise the node would lead nothing, although its other disks have space.
    @Test
    void aNodeIsFullWhenAllItsDirectoriesAre() throws IOException {
        try (var directories = open(MAIN, SECOND)) {
            for (var directory : directories.all().reversed()) {
                assertTrue(directories.status().isWritable());
                disk(directory.dir()).setCapacity(0);
                directory.space().onDiskFull(new DiskFullException("no space"));
                var reason = directories.status().reason();
                assertTrue(reason.contains(directory.dir().toString()), reason);
            }
            assertEquals(LogDirStatus.State.FULL, directories.status().state());
        }
    }

    private static void assertOffline(LogDirectories directories, int partition) {
        assertInstanceOf(LogOpenResult.Failed.class, openLog(directories, partition, true, true));
    }

    @Test
    void theDirectoryOfAnotherNodeIsRefused() throws IOException {
        identity = new NodeIdentity("test-cluster", 2);
        open(SECOND).close();
        identity = LogFixture.IDENTITY;
        var refused = assertThrows(ForeignLogDirException.class, () -> open(MAIN, SECOND));
        assertEquals(
                "log directory /second belongs to node 2 of cluster test-cluster, but this is node 1 of cluster"
                        + " test-cluster",
                refused.getMessage());
        open(MAIN).close(); // it is not locked any more
    }

    @Test
    void twoCopiesAreRefusedIfNothingSaysWhichIsValid() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        deleteAssignments();
        try (var directories = open(MAIN, SECOND)) {
            assertEquals(1, openLog(directories, partition).endOffset(), "without another copy, it is valid");
        }
        deleteAssignments();
        try (var directories = open(MAIN)) {
            openLog(directories, partition);
        }
        try (var directories = open(MAIN, SECOND)) {
            var refused = assertInstanceOf(LogOpenResult.Failed.class, openLog(directories, partition, true, true));
            var message = String.valueOf(refused.cause().getMessage());
            assertTrue(message.contains("/second/orders-" + partition), message);
        }
    }

    private void deleteAssignments() throws IOException {
        disk(MAIN).delete(MAIN.resolve(DirectoryAssignments.FILE));
        disk(MAIN).delete(MAIN.resolve(DirectoryAssignments.FILE + ".backup"));
    }

    @Test
    void aPartitionThatWasMovedWhileTheNodeWasDownIsFound() throws IOException {
        useOneDisk();
        int partition = writeTo(MAIN, MAIN, SECOND, THIRD);
        for (var move : List.of(List.of(MAIN, SECOND), List.of(SECOND, THIRD), List.of(THIRD, MAIN))) {
            moveByHand(partition, move.getFirst(), move.getLast());
            try (var directories = open(MAIN, SECOND, THIRD)) {
                var log = openLog(directories, partition);
                assertEquals(move.getLast(), log.logDir());
                assertEquals(1, log.endOffset());
            }
        }
    }

    @Test
    void aDormantPartitionThatWasMovedKeepsItsStartOffset() throws IOException {
        useOneDisk();
        int partition = writeTo(MAIN, MAIN, SECOND);
        try (var directories = open(MAIN, SECOND)) {
            var log = openLog(directories, partition);
            log.advanceStartOffset(1);
            directories.main().dormantLogs().close(log, log.idle().summarize(false));
        }
        moveByHand(partition, MAIN, SECOND);

        try (var directories = open(MAIN, SECOND)) {
            assertEquals(1, openLog(directories, partition).startOffset());
        }
    }

    @Test
    void aPartitionWithSeveralCopiesElsewhereIsOffline() throws IOException {
        useOneDisk();
        int partition = writeTo(MAIN, MAIN, SECOND, THIRD);
        moveByHand(partition, MAIN, SECOND);
        var name = new PartitionName(LogFixture.TOPIC, partition).directoryName();
        disk(MAIN).createDirectories(THIRD.resolve(name));
        try (var directories = open(MAIN, SECOND, THIRD)) {
            var refused = assertInstanceOf(LogOpenResult.Failed.class, openLog(directories, partition, true, true));
            var message = String.valueOf(refused.cause().getMessage());
            assertTrue(message.contains("/second and /third"), message);
        }
    }

    /// Lets a test rename directories from one log directory to another.
    private void useOneDisk() {
        for (var dir : List.of(SECOND, THIRD)) disks.put(dir, disk(MAIN));
    }

    private void moveByHand(int partition, Path from, Path to) throws IOException {
        var name = new PartitionName(LogFixture.TOPIC, partition).directoryName();
        disk(MAIN).rename(from.resolve(name), to.resolve(name));
    }

    @Test
    void aDeletedPartitionIsForgotten() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        try (var directories = open(MAIN, SECOND)) {
            directories.delete(id(partition), LogFixture.TOPIC);
        }
        disks.remove(SECOND);
        try (var directories = open(MAIN, SECOND)) {
            assertTrue(!directories.lostPartitions().contains(id(partition)));
        }
    }

    @Test
    void thePartitionsOfADeletedTopicAreForgottenWithoutTheirDirectory() throws IOException {
        int partition = writeTo(SECOND, MAIN, SECOND);
        try (var directories = open(MAIN)) {
            assertTrue(directories.lostPartitions().contains(id(partition)));
            directories.removeAssignments(LogFixture.TOPIC_ID::equals);
        }
        try (var directories = open(MAIN)) {
            assertEquals(List.of(), directories.lostPartitions());
        }
    }
}
