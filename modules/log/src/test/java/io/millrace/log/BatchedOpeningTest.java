package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.ForwardingDisk;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// New logs and small dormant logs are opened in batches, and without a recovery.
class BatchedOpeningTest {

    private final LogFixture rig = new LogFixture();
    private final ArrayDeque<Runnable> loopTasks = new ArrayDeque<>();
    private final Executor loop = loopTasks::add;
    private final Map<Integer, LogOpenResult> results = new TreeMap<>();
    private final Path segment = rig.file(0, LogFileNames.LOG_SUFFIX);

    @Test
    void newLogsShareTheirSyncsAndReturnTogether() throws IOException {
        var syncedTogether = new ArrayList<Integer>();
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public void syncDirectories(List<Path> directories) {
                syncedTogether.add(directories.size());
            }
        };
        rig.openLogDirectory();

        request(100);

        assertEquals(4, runLoop(), "two batches, there and back");
        assertEquals(List.of(64, 36), syncedTogether);
        assertEquals(100, readyPartitions().size());
    }

    @Test
    void aLogThatCannotBeCreatedFailsAloneAndCanBeRequestedAgain() throws IOException {
        rig.openLogDirectory();
        rig.disk.failWrites(path -> path.startsWith(rig.dir.resolve("orders-1")));

        request(3);
        runLoop();

        assertEquals(List.of(0, 2), readyPartitions());
        assertInstanceOf(LogOpenResult.Failed.class, results.get(1));
        rig.disk.failWrites(null);
        assertEquals(0, rig.openOther(1).endOffset());
    }

    @Test
    void aFailedSyncFailsTheWholeBatch() throws IOException {
        rig.openLogDirectory();
        rig.disk.failSyncs(path -> path.startsWith(rig.dir.resolve("orders-1")));

        request(3);
        runLoop();

        assertEquals(3, results.size());
        assertEquals(List.of(), readyPartitions());
    }

    @Test
    void aCallbackThatThrowsDoesNotLeaveTheRestOfItsBatchWaiting() throws IOException {
        rig.openLogDirectory().openLog(rig.topicId, LogFixture.TOPIC, 9, rig.config, loop, _ -> {
            throw new IllegalStateException();
        });
        request(2);

        assertThrows(IllegalStateException.class, this::runLoop);
        runLoop();

        assertEquals(List.of(0, 1), readyPartitions());
    }

    @Test
    void aSmallLogWakesWithItsStateAfterOneRead() throws IOException {
        var before = dormantLog();
        long bytesRead = rig.disk.bytesRead();

        var log = rig.openOther(0);

        assertTrue(rig.disk.bytesRead() - bytesRead < 2 * before.sizeBytes());
        assertEquals(before.idle().summarize(false), log.idle().summarize(false));
        assertEquals(before.producers().toSnapshot(), log.producers().toSnapshot());
        assertArrayEquals(rig.disk.bytes(segment), LogFixture.readAll(log, 0, 20, 100));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 19})
    void aSmallLogThatHasLostBatchesIsRecovered(int keptBatches) throws IOException {
        dormantLog();
        byte[] bytes = rig.disk.bytes(segment);
        rig.disk.replaceContent(segment, Arrays.copyOf(bytes, bytes.length / 20 * keptBatches));

        assertEquals(List.of(new OffsetRange(keptBatches, 20)), rig.openOther(0).quarantinedRanges());
    }

    @Test
    void aSmallLogWithADamagedHeaderIsRecovered() throws IOException {
        dormantLog();
        byte[] bytes = rig.disk.bytes(segment);
        Arrays.fill(bytes, bytes.length / 2, bytes.length / 2 + RecordBatch.HEADER_BYTES, (byte) 0);
        rig.disk.replaceContent(segment, bytes);

        assertEquals(List.of(new OffsetRange(10, 11)), rig.openOther(0).quarantinedRanges());
    }

    @Test
    void aSmallLogThatHasLostItsDirectoryIsNotNew() throws IOException {
        rig.disk.deleteTree(dormantLog().dir());

        assertEquals(List.of(new OffsetRange(0, 20)), rig.openOther(0).quarantinedRanges());
    }

    /// A closed log with 20 batches of one size, and an index entry.
    private Log dormantLog() throws IOException {
        var log = rig.open();
        for (int i = 0; i < 20; i++) log.append(LogFixture.batch(1, 300, 1_000 + i, 7, 0, i), 3);
        log.write();
        log.idle().flush(true);
        rig.work.runCommitsAndSyncs();
        rig.logDirectory().dormantLogs().close(log, log.idle().summarize(false));
        rig.work.runEverything();
        rig.clock.advance(5_000);
        return log;
    }

    private void request(int count) {
        IntStream.range(0, count)
                .forEach(partition -> rig.logDirectory()
                        .openLog(
                                rig.topicId,
                                LogFixture.TOPIC,
                                partition,
                                rig.config,
                                loop,
                                result -> results.put(partition, result)));
    }

    /// Returns the number of tasks.
    private int runLoop() {
        int count = 0;
        for (; !loopTasks.isEmpty(); count++) loopTasks.remove().run();
        return count;
    }

    private List<Integer> readyPartitions() {
        return results.keySet().stream()
                .filter(partition -> results.get(partition) instanceof LogOpenResult.Ready)
                .toList();
    }
}
