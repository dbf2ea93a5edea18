package io.millrace.log.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.ManualFileIoExecutor;
import io.millrace.disk.MemoryDisk;
import io.millrace.disk.TestClock;
import io.millrace.log.Log;
import io.millrace.log.LogFixture;
import io.millrace.logdir.PartitionName;
import io.millrace.model.PartitionId;
import io.millrace.model.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One of several log directories, or the file with the assignments, returns in an earlier state. Each test begins with
/// a record in the main directory, and each move adds a record.
class OlderDirectoryTest {

    private static final Path MAIN = Path.of("/main");
    private static final Path SECOND = Path.of("/second");
    private static final Path THIRD = Path.of("/third");
    private static final Path ASSIGNMENTS = MAIN.resolve(DirectoryAssignments.FILE);
    private static final PartitionId ID = new PartitionId(LogFixture.TOPIC_ID, 0);
    private static final LogRequest REQUEST = new LogRequest(
            new PartitionName("orders", 0),
            ID.topicId(),
            LogFixture.config(),
            LogRequest.EarlierRecords.POSSIBLE,
            Runnable::run);

    private final TestClock clock = new TestClock();
    private final Map<Path, MemoryDisk> disks = new HashMap<>();

    @AutoClose
    private LogDirectories directories;

    private boolean isOnlyReplica = true;
    private long ids;

    @BeforeEach
    void writeARecord() throws IOException {
        directories = start();
        appendAndClose(log());
    }

    @Test
    void aReplicaContinuesWithAMainDirectoryThatIsOlderThanAnotherDisk() throws IOException {
        isOnlyReplica = false;
        var older = snapshot(MAIN);
        restartWith(SECOND, new MemoryDisk(clock));
        moveTo(SECOND);
        restartWith(MAIN, older);
        assertEquals(MAIN, log().logDir());
        assertEquals(0, openCopy(SECOND).endOffset(), "a move does not continue the other copy");
        var stray = SECOND.resolve("orders-0." + clock.wallMs() + "-stray");
        assertTrue(disk(SECOND).sizeBytes(stray.resolve("00000000000000000000.log")) > 0, "the other copy is kept");
    }

    @Test
    void aCopyOnAnUnknownDiskIsUsedOnlyAfterTheLossOfTheKnownDiskIsReported() throws IOException {
        moveTo(SECOND);
        var older = snapshot(MAIN);
        moveTo(MAIN);
        restartWith(SECOND, new MemoryDisk(clock));
        moveTo(SECOND);
        restartWith(MAIN, older);
        assertInstanceOf(LogOpenResult.Failed.class, open());
        assertEquals(List.of(ID), directories.lostPartitions());
        directories.onLossReported(List.of(ID), Map.of());
        assertEquals(4, log().endOffset());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOnlyReplicaIsOfflineUntilItsOlderCopyIsMovedAway(boolean isSnapshotDuringMove) throws IOException {
        if (isSnapshotDuringMove) openCopy(SECOND).close();
        directories.close();
        var older = snapshot(MAIN);
        restart();
        moveTo(SECOND);
        restartWith(MAIN, older);
        assertEquals(
                "directory-assignments names /main/orders-0 (start offset 0, end offset 1), but /second/orders-0 (start"
                        + " offset 0, end offset 2) looks newer: stop the node and move the copy that you do not want away",
                assertInstanceOf(LogOpenResult.Failed.class, open()).cause().getMessage());
        directories.close();
        older.rename(MAIN.resolve("orders-0"), MAIN.resolve("away"));
        restart();
        assertEquals(2, log().endOffset());
    }

    /// A power failure can take records from the source that are not acknowledged, but copied already.
    @Test
    void theCopyOfAnUnfinishedMoveMayBeLonger() throws IOException {
        appendAndClose(openCopy(SECOND));
        appendAndClose(openCopy(SECOND));
        restart();
        assertEquals(MAIN, log().logDir());
    }

    @Test
    void theCopyOnAnOlderSecondDiskIsIgnored() throws IOException {
        moveTo(SECOND);
        var older = snapshot(SECOND);
        moveTo(MAIN);
        restartWith(SECOND, older);
        assertEquals(3, log().endOffset());
        assertEquals(0, openCopy(SECOND).endOffset(), "a move does not continue it");
    }

    @Test
    void aReplicaContinuesWithTheLongestOfTheCopiesElsewhere() throws IOException {
        isOnlyReplica = false;
        var withCopy = snapshot(MAIN);
        moveTo(SECOND);
        var older = snapshot(SECOND);
        moveTo(THIRD);
        restartWith(SECOND, older);
        restartWith(MAIN, withCopy);
        directories.close();
        withCopy.rename(MAIN.resolve("orders-0"), MAIN.resolve("away"));
        restart();
        assertEquals(3, log().endOffset());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void olderOrMissingAssignmentsAreRestored(boolean isMissing) throws IOException {
        var older = AtomicTextFile.readBytes(disk(MAIN), ASSIGNMENTS);
        moveTo(SECOND);
        directories.close();
        if (isMissing) disk(MAIN).delete(ASSIGNMENTS);
        else AtomicTextFile.overwrite(disk(MAIN), ASSIGNMENTS, older);
        restartWith(SECOND, new MemoryDisk(clock));
        assertEquals(List.of(ID), directories.lostPartitions());
    }

    @Test
    void whatAnEarlierReleaseHasAssignedCountsMoreThanTheBackup() throws IOException {
        moveTo(SECOND);
        directories.close();
        var lines = ChecksummedCheckpointFile.read(disk(MAIN), ASSIGNMENTS, 4).stream()
                .map(fields -> String.join(" ", fields))
                .filter(line -> !line.startsWith("replica"));
        ChecksummedCheckpointFile.replace(disk(MAIN), ASSIGNMENTS, lines.toList());
        assertEquals(Map.of(), DirectoryAssignments.read(disk(MAIN), MAIN).all());
    }

    private LogDirectories start() throws IOException {
        return LogDirectories.open(
                List.of(MAIN, SECOND, THIRD),
                LogFixture.IDENTITY,
                dir -> new LogDirDependencies(
                        disk(dir),
                        clock,
                        Metrics.NONE,
                        new ManualFileIoExecutor(),
                        () -> new Uuid(77, ++ids),
                        LogDirLimits.DEFAULT.withReserveBytes(0)));
    }

    private void restart() throws IOException {
        directories.close();
        directories = start();
    }

    private void restartWith(Path dir, MemoryDisk disk) throws IOException {
        disks.put(dir, disk);
        restart();
    }

    private MemoryDisk disk(Path dir) {
        return disks.computeIfAbsent(dir, _ -> new MemoryDisk(clock));
    }

    private MemoryDisk snapshot(Path dir) throws IOException {
        var snapshot = new MemoryDisk(clock);
        copy(dir, disk(dir), snapshot);
        return snapshot;
    }

    private static void copy(Path path, MemoryDisk from, MemoryDisk to) throws IOException {
        if (from.isDirectory(path)) {
            to.createDirectories(path);
            for (var name : from.list(path)) copy(path.resolve(name), from, to);
        } else {
            AtomicTextFile.overwrite(to, path, AtomicTextFile.readBytes(from, path));
        }
    }

    private LogDirectory directory(Path dir) {
        return Objects.requireNonNull(directories.find(dir));
    }

    private LogOpenResult open() {
        var result = new AtomicReference<LogOpenResult>();
        directories.openLog(REQUEST, new LogDirectories.Placement(true, false, isOnlyReplica), result::set);
        return result.get();
    }

    private Log log() {
        return assertInstanceOf(LogOpenResult.Ready.class, open()).log();
    }

    private Log openCopy(Path dir) {
        var result = new AtomicReference<LogOpenResult>();
        directories.copies().open(REQUEST.asNew(), directory(dir), result::set);
        return assertInstanceOf(LogOpenResult.Ready.class, result.get()).log();
    }

    private void moveTo(Path dir) throws IOException {
        var log = log();
        var copy = openCopy(dir);
        while (copy.endOffset() < log.endOffset()) copy.append(LogFixture.batch(1, 10, 0));
        directories.copies().replace(log, copy, Runnable::run, Assertions::assertNull);
        appendAndClose(log());
    }

    private static void appendAndClose(Log log) throws IOException {
        log.append(LogFixture.batch(1, 10, 0));
        log.close();
    }
}
