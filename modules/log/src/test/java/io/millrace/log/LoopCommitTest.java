package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.DiskFile;
import io.millrace.disk.ManualFileIoExecutor;
import io.millrace.disk.PendingSync;
import io.millrace.logdir.commit.GroupCommitConfig;
import io.millrace.model.system.CompletionLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Commits that an event loop starts, and whose sync runs in the kernel.
class LoopCommitTest {

    /// Runs tasks at once, except those for the next iteration or completion.
    private static final class ManualLoop implements CompletionLoop, Executor {
        final Queue<Runnable> nextIteration = new ArrayDeque<>();
        final Queue<Runnable> nextCompletion = new ArrayDeque<>();
        boolean isBusy;
        int sleeps;

        void iterate() {
            for (int i = nextIteration.size(); i > 0; i--)
                nextIteration.remove().run();
        }

        void endSync() {
            nextCompletion.remove().run();
        }

        @Override
        public boolean takesCompletions() {
            return !isBusy;
        }

        @Override
        public int completionDescriptor() {
            return -1;
        }

        @Override
        public void onNextCompletion(Runnable listener) {
            nextCompletion.add(listener);
        }

        @Override
        public void inNextIteration(Runnable task) {
            nextIteration.add(task);
        }

        @Override
        public void afterSleep(long sleepNs, Runnable task) {
            sleeps++;
            nextIteration.add(task);
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }
    }

    /// A started sync takes effect as late as possible: when its result is awaited.
    private final class SyncStartingExecutor extends ManualFileIoExecutor {
        @Override
        public boolean canStartSync() {
            return true;
        }

        @Override
        public @Nullable PendingSync startSync(DiskFile file, CompletionLoop caller, Runnable onEnded) {
            if (kernelRefuses) return null;
            runningSyncs++;
            caller.onNextCompletion(onEnded);
            return () -> {
                runningSyncs--;
                if (kernelFails) throw new IOException("the disk is broken");
                file.sync();
            };
        }
    }

    private final LogFixture rig = new LogFixture();
    private final ManualLoop loop = new ManualLoop();
    private boolean kernelRefuses;
    private boolean kernelFails;
    private int runningSyncs;

    private Log open() throws IOException {
        rig.newWork = SyncStartingExecutor::new;
        rig.loop = loop;
        var log = rig.open();
        rig.work.runEverything();
        return log;
    }

    private static byte[] append(Log log, int valueBytes) throws IOException {
        var batch = LogFixture.batch(1, valueBytes, 1);
        log.append(batch, 1);
        log.write();
        return LogFixture.bytes(batch);
    }

    private void startCommit(Log log) throws IOException {
        append(log, 100);
        loop.iterate();
        assertEquals(1, runningSyncs);
    }

    private static byte[] all(Log log) throws IOException {
        return LogFixture.readAll(log, 0, Long.MAX_VALUE, 1 << 20);
    }

    /// Only synced data stays on the disk.
    private void cutPower() {
        rig.kill();
        rig.disk.losePower(new Random(0) {
            @Override
            public int nextInt(int bound) {
                return 0;
            }
        });
    }

    private void assertAllSurvivesAPowerCut(Log log) throws IOException {
        assertEquals(log.endOffset(), log.durableEnd());
        var bytes = all(log);
        cutPower();
        assertArrayEquals(bytes, all(rig.open()));
        assertEquals(0, runningSyncs);
    }

    private void assertCommittedByThread(Log log) throws IOException {
        long syncs = rig.disk.syncs();
        loop.iterate();
        assertEquals(syncs, rig.disk.syncs(), "the loop must not block");
        assertEquals(0, runningSyncs);
        assertEquals(log.endOffset() - 1, log.durableEnd());
        rig.work.runCommits();
        assertAllSurvivesAPowerCut(log);
    }

    @Test
    void aRecordIsDurableOnlyWhenItsSyncHasEnded() throws IOException {
        var log = open();
        var notifications = new AtomicInteger();
        log.setDurableListener(notifications::incrementAndGet);
        startCommit(log);
        rig.work.runCommits();
        assertEquals(0, log.durableEnd());
        assertEquals(0, notifications.get());
        loop.endSync();
        assertEquals(1, notifications.get());
        assertAllSurvivesAPowerCut(log);
    }

    @Test
    void theLogsOfAnIterationShareASyncAndAreNotReadBack() throws IOException {
        var log = open();
        var other = rig.openOther(1);
        long bytesRead = rig.disk.bytesRead();
        var bytes = append(other, 200);
        startCommit(log);
        loop.endSync();
        assertEquals(bytesRead, rig.disk.bytesRead());
        assertAllSurvivesAPowerCut(log);
        assertArrayEquals(bytes, all(rig.openOther(1)));
    }

    @Test
    void appendsDuringASyncWaitForTheNextSync() throws IOException {
        var log = open();
        startCommit(log);
        append(log, 200);
        append(log, 300);
        loop.iterate();
        loop.endSync();
        assertEquals(1, log.durableEnd());
        loop.iterate();
        loop.endSync();
        assertAllSurvivesAPowerCut(log);
    }

    @Test
    void aFailedSyncFailsTheDirectoryAndAcknowledgesNothing() throws IOException {
        var log = open();
        var other = rig.openOther(1);
        startCommit(log);
        append(log, 100);
        kernelFails = true;
        loop.endSync();
        kernelFails = false;
        loop.iterate();
        rig.work.runEverything();
        assertEquals(0, log.durableEnd());
        assertFalse(other.isUsable());
    }

    @Test
    void theCompletionOfATruncatedRecordDoesNotAcknowledgeItsReplacement() throws IOException {
        var log = open();
        startCommit(log);
        log.truncateTo(0);
        assertEquals(0, runningSyncs);
        append(log, 50);
        loop.iterate();
        loop.endSync();
        assertEquals(0, log.durableEnd());
        loop.endSync();
        assertAllSurvivesAPowerCut(log);
    }

    @Test
    void aRecordTruncatedDuringItsCommitIsNotRestored() throws IOException {
        var log = open();
        startCommit(log);
        log.truncateTo(0);
        loop.endSync();
        assertAllSurvivesAPowerCut(log);
    }

    @Test
    void aLogDeletedDuringItsCommitIsNotRestored() throws IOException {
        startCommit(open());
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
        rig.work.runCommitsAndSyncs();
        assertEquals(0, runningSyncs);
        loop.endSync();
        cutPower();
        assertEquals(0, rig.open().endOffset());
    }

    @Test
    void closingEndsAStartedCommit() throws IOException {
        var log = open();
        startCommit(log);
        append(log, 100);
        rig.close();
        loop.endSync();
        loop.iterate();
        assertEquals(0, runningSyncs);
        assertEquals(0, rig.disk.openFiles());
        cutPower();
        assertEquals(2, rig.open().endOffset());
        assertTrue(rig.logDirectory().hadCleanShutdown());
    }

    /// A node ends its loops before it closes its log directories.
    @Test
    void closingSucceedsWithAppendsBehindTheCommitOfAnEndedLoop() throws IOException {
        var log = open();
        startCommit(log);
        append(log, 100);
        loop.isBusy = true;
        rig.close();
        assertEquals(0, rig.disk.openFiles());
        cutPower();
        assertEquals(2, rig.open().endOffset());
        assertTrue(rig.logDirectory().hadCleanShutdown());
    }

    @Test
    void theThreadSyncsIfTheKernelRefuses() throws IOException {
        var log = open();
        kernelRefuses = true;
        append(log, 100);
        assertCommittedByThread(log);
    }

    @Test
    void theThreadSyncsTheSegmentIfTheFrameFindsNoSpace() throws IOException {
        var log = open();
        append(log, 100);
        long capacity = rig.disk.totalBytes(rig.dir);
        rig.disk.setCapacity(capacity - rig.disk.freeBytes(rig.dir) + 50);
        loop.iterate();
        assertEquals(0, runningSyncs);
        assertEquals(0, log.durableEnd());
        rig.work.runCommits();
        rig.disk.setCapacity(capacity);
        assertAllSurvivesAPowerCut(log);
    }

    @Test
    void theThreadCommitsForABusyLoop() throws IOException {
        var log = open();
        loop.isBusy = true;
        append(log, 100);
        assertCommittedByThread(log);
    }

    @Test
    void theThreadRunsALargeCommit() throws IOException {
        var log = open();
        append(log, 64 << 10);
        assertCommittedByThread(log);
    }

    @Test
    void theThreadStartsANewFileOfTheWriteAheadLog() throws IOException {
        rig.limits = new GroupCommitConfig(8 << 10, 16 << 10, 16 << 10, 4);
        var log = open();
        for (int frame = 0; frame < 4; frame++) {
            startCommit(log);
            loop.endSync();
        }
        append(log, 100);
        assertCommittedByThread(log);
    }

    @Test
    void theThreadTakesOverACommitThatTheLoopNeverStarts() throws IOException {
        var log = open();
        append(log, 100);
        rig.work.runCommits();
        assertEquals(0, log.durableEnd());
        rig.work.runEverything();
        assertAllSurvivesAPowerCut(log);
    }

    @Test
    void theThreadTakesOverACommitThatTheLoopNeverEnds() throws IOException {
        var log = open();
        startCommit(log);
        append(log, 100);
        loop.isBusy = true;
        rig.work.runEverything();
        assertAllSurvivesAPowerCut(log);
    }

    @Test
    void aWriteIsServedFromMemoryOnlyUntilItsCommitEnds() throws IOException {
        var log = open();
        startCommit(log);
        var slice = log.reader().readBlocking(0, 1, 1 << 20, true).orElseThrow().fileSlice();
        long bytesRead = rig.disk.bytesRead();
        slice.copyTo(ByteBuffer.allocate(100));
        assertEquals(bytesRead, rig.disk.bytesRead());
        loop.endSync();
        slice.copyTo(ByteBuffer.allocate(100));
        assertEquals(bytesRead + 100, rig.disk.bytesRead());
        slice.release();
    }

    /// The replacement is too large to be kept in memory, so it does not displace the truncated bytes there.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void truncatedBytesAreNeverServedFromMemory(boolean isCommitStarted) throws IOException {
        var log = open();
        startCommit(log);
        loop.endSync();
        append(log, 100);
        if (isCommitStarted) loop.iterate();
        log.truncateTo(1);
        var replacement = append(log, 70_000);
        var slice = log.reader().readBlocking(1, 2, 1 << 20, true).orElseThrow().fileSlice();
        var served = ByteBuffer.allocate(100);
        slice.copyTo(served);
        slice.release();
        assertEquals(ByteBuffer.wrap(replacement, 0, 100), served.flip());
    }

    @ParameterizedTest
    @CsvSource({"true, 0, true", "false, 0, false", "true, 1, false"})
    void onlyQuickCommitsWithoutABreakAreSpaced(boolean overlaps, int syncMs, boolean isSpaced) throws IOException {
        var log = open();
        for (int i = 0; i < 140; i++) {
            startCommit(log);
            if (overlaps) append(log, 100);
            rig.clock.advance(syncMs);
            loop.endSync();
        }
        startCommit(log);
        loop.endSync();
        assertEquals(isSpaced, loop.sleeps > 0);

        assertEquals(log.endOffset(), log.durableEnd());
    }
}
