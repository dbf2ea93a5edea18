package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.TransientDiskException;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.directory.StoredPartition;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionMetadataFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// After a power failure, the files of a partition cannot be written when the write-ahead log is replayed.
class PostponedReplayTest {

    private final LogFixture rig = new LogFixture();
    private final RefusingDisk disk = new RefusingDisk(rig.disk);
    private final Path partitionDir = rig.dir.resolve(LogFixture.TOPIC + "-0");

    PostponedReplayTest() {
        rig.seenDisk = disk;
    }

    private static void append(Log log, int count) throws IOException {
        for (int i = 0; i < count; i++) log.append(LogFixture.batch(1, 100, i), 1);
        log.write();
    }

    /// Appends to two partitions and cuts the power: only the write-ahead log has the records then.
    ///
    /// @return the records of the first partition
    private byte[] appendAndLosePower() throws IOException {
        append(rig.open(), 5);
        append(rig.openOther(1), 3);
        rig.work.runCommitsAndSyncs();
        var records = all();
        rig.kill();
        for (var name : List.of("orders-0", "orders-1"))
            rig.disk.replaceContent(LogFileNames.of(rig.dir.resolve(name), 0, ".log"), new byte[0]);
        return records;
    }

    private byte[] all() throws IOException {
        return LogFixture.readAll(rig.log(), 0, Long.MAX_VALUE, 10_000);
    }

    private boolean hasPostponedReplay() throws IOException {
        return rig.disk.list(rig.dir).stream().anyMatch(name -> name.startsWith("postponed-replay."));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/data/orders-0", "partition.metadata", "00000000000000000000.log"})
    void recordsAreKeptUntilTheirPartitionCanBeWritten(String unreadable) throws IOException {
        var records = appendAndLosePower();
        Predicate<Path> refused =
                path -> path.startsWith(partitionDir) && path.toString().endsWith(unreadable);
        disk.refused = unreadable.startsWith("/") ? path -> path.startsWith(partitionDir) : refused;
        for (int start = 0; start < 2; start++) {
            var opened = assertInstanceOf(LogOpenResult.Failed.class, rig.tryOpen());
            assertInstanceOf(TransientDiskException.class, opened.cause());
            assertEquals(3, rig.openOther(1).endOffset(), "other partitions are not affected");
            rig.close();
        }

        disk.refused = _ -> false;
        assertEquals(5, rig.open().endOffset());
        assertArrayEquals(records, all());
        assertFalse(rig.log().hasQuarantinedRecords());
        assertFalse(hasPostponedReplay());
    }

    @Test
    void aPartitionThatCanBeWrittenAgainNeedsNoRestart() throws IOException {
        var records = appendAndLosePower();
        disk.refused = path -> path.startsWith(partitionDir);
        assertInstanceOf(LogOpenResult.Failed.class, rig.tryOpen());

        disk.refused = _ -> false;
        assertInstanceOf(LogOpenResult.Ready.class, rig.openLog());
        assertArrayEquals(records, all());
        append(rig.log(), 2);
        rig.work.runCommitsAndSyncs();
        rig.kill();
        assertEquals(7, rig.open().endOffset(), "what is appended later is not overwritten");
    }

    /// As after a file system check that moved it to `lost+found`.
    @Test
    void theRecordsOfAMissingDirectoryAreRestored() throws IOException {
        var records = appendAndLosePower();
        for (var name : rig.disk.list(partitionDir)) rig.disk.delete(partitionDir.resolve(name));
        rig.disk.delete(partitionDir);
        rig.openLogDirectory();
        rig.close();

        assertEquals(5, rig.open().endOffset());
        assertArrayEquals(records, all());
    }

    /// A copy of an earlier topic of the same name was restored over the directory.
    @Test
    void theRecordsOfADirectoryOfTwoTopicsAreRestored() throws IOException {
        var records = appendAndLosePower();
        var earlier = new Uuid(3, 3);
        PartitionMetadataFile.write(rig.disk, partitionDir, earlier);
        PartitionMetadataFile.backUp(rig.disk, partitionDir, earlier);

        assertEquals(5, rig.open().endOffset());
        assertArrayEquals(records, all());
    }

    @Test
    void theRecordsOfADeletedTopicAreDropped() throws IOException {
        appendAndLosePower();
        disk.refused = path -> path.startsWith(partitionDir);
        rig.openLogDirectory().deleteUnopened(new StoredPartition("orders", 0, LogFixture.TOPIC_ID, partitionDir));
        assertFalse(hasPostponedReplay());
    }

    /// The deletion was not in the write-ahead log, for lack of space.
    @Test
    void theRecordsOfATopicThatWasDeletedBeforeTheStartAreDropped() throws IOException {
        appendAndLosePower();
        for (var name : rig.disk.list(partitionDir)) rig.disk.delete(partitionDir.resolve(name));
        rig.disk.delete(partitionDir);
        var logDirectory = rig.openLogDirectory();
        logDirectory.deletePostponedRecords(_ -> false);
        assertTrue(hasPostponedReplay());
        logDirectory.deletePostponedRecords(LogFixture.TOPIC_ID::equals);
        assertFalse(hasPostponedReplay());
    }
}
