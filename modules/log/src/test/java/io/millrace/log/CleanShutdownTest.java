package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.DiskFile;
import io.millrace.disk.DiskFullException;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.ManualFileIoExecutor;
import io.millrace.disk.local.FileIoThreads;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.logdir.LogFileNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The clean shutdown of a log directory with many logs.
class CleanShutdownTest {

    private static final int LOGS = 20;

    private final LogFixture rig = new LogFixture();

    private void fill() throws IOException {
        rig.open();
        write(rig.log());
        for (int partition = 1; partition < LOGS; partition++) write(rig.openOther(partition));
    }

    private static void write(Log log) throws IOException {
        for (int i = 0; i < 10; i++) log.append(LogFixture.batch(1, 100, i), 3);
        log.write();
    }

    /// A failure while the producer snapshot is written, as it is when a log is closed.
    private interface Refusal {
        void refuse() throws IOException;
    }

    /// Loses everything that was not synced.
    private void losePower() {
        rig.disk.losePower(new Random(0) {
            @Override
            public int nextInt(int bound) {
                return 0;
            }
        });
    }

    /// The page cache may still have unsynced writes of the previous process.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aProcessThatOpenedNoLogsDoesNotRecordThemAsSynced(boolean mayRead) throws IOException {
        var run = new AtomicReference<>("first");
        var files = new RefusingDisk(rig.disk);
        rig.seenDisk = new ForwardingDisk(files) {
            @Override
            public String bootId() {
                return run.get();
            }
        };
        rig.config = LogFixture.config("durability", "page-cache");
        rig.open();
        rig.logDirectory().onRegistered();
        write(rig.log());
        rig.kill();
        if (!mayRead) files.refused = path -> path.toString().contains("orders-0");
        assertTrue(rig.openLogDirectory().hasLostNothing());
        rig.close();
        files.refused = _ -> false;
        losePower();
        run.set("second");
        assertFalse(rig.openLogDirectory().hasLostNothing());
        rig.logDirectory().onRegistered();
        rig.close();
        run.set("third");
        assertTrue(rig.openLogDirectory().hasLostNothing(), "nothing was written since");
        rig.close();
    }

    /// Its acknowledged records are only in the write-ahead log.
    @Test
    @Timeout(60)
    void aFailedLogThatIsBeingReopenedPreventsACleanShutdown() throws Exception {
        var isLooking = new CountDownLatch(1);
        var isClosing = new CountDownLatch(1);
        var opening = new AtomicReference<Thread>();
        var isSlow = new AtomicBoolean();
        rig.newWork = () -> new ManualFileIoExecutor() {
            @Override
            public void run(Runnable work) {
                if (isSlow.get()) opening.set(Thread.ofPlatform().start(work));
                else super.run(work);
            }

            @Override
            public void close() {
                isClosing.countDown();
                join(opening.get());
                super.close();
            }
        };
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public List<String> list(Path dir) throws IOException {
                if (isSlow.get() && dir.endsWith("orders-0")) {
                    isLooking.countDown();
                    await(isClosing);
                }
                return super.list(dir);
            }
        };
        write(rig.open());
        rig.work.runCommits();
        rig.disk.setCapacity(rig.disk.totalBytes(rig.dir) - rig.disk.freeBytes(rig.dir));
        rig.log().append(LogFixture.batch(1, 1000, 1), 1);
        assertThrows(DiskFullException.class, rig.log()::write);
        rig.log().close();
        rig.disk.setCapacity(1L << 40);
        isSlow.set(true);
        rig.openLog();
        await(isLooking);
        rig.close();
        isSlow.set(false);
        losePower();
        assertEquals(10, rig.open().endOffset());
        assertFalse(rig.logDirectory().hadCleanShutdown());
    }

    /// Acknowledged records are in the write-ahead log, and in the segment as far as the system has written
    /// them. The former must not be deleted before the latter is synced.
    @Test
    void theWriteAheadLogIsKeptWhenALogCannotBeSynced() throws IOException {
        var refusals = List.<Refusal>of(
                () -> {
                    throw new DiskFullException("no space for it");
                },
                () -> {
                    throw new IllegalStateException("a defect");
                });
        for (var refusal : refusals) {
            var broken = new LogFixture();
            var refuses = new AtomicBoolean();
            broken.seenDisk = new ForwardingDisk(broken.disk) {
                @Override
                public DiskFile openToAppend(Path file) throws IOException {
                    if (refuses.get() && file.toString().endsWith(LogFileNames.PRODUCER_SNAPSHOT_SUFFIX))
                        refusal.refuse();
                    return super.openToAppend(file);
                }
            };
            write(broken.open());
            broken.work.runCommits();
            assertEquals(10, broken.log().durableEnd());
            refuses.set(true);
            broken.close();
            broken.disk.losePower(new Random(1));
            refuses.set(false);
            assertEquals(10, broken.open().endOffset());
            assertEquals(List.of(), broken.log().quarantinedRanges());
            assertFalse(broken.logDirectory().hadCleanShutdown());
        }
    }

    @Test
    void logsAreClosedConcurrently() throws IOException {
        var together = new AtomicInteger();
        rig.newWork = () -> new ManualFileIoExecutor() {
            @Override
            public void runAll(List<Runnable> work) {
                together.set(work.size());
                super.runAll(work);
            }
        };
        fill();
        rig.close();
        assertEquals(LOGS, together.get());
    }

    @Test
    @Timeout(60)
    void fileThreadsRunConcurrently() throws InterruptedException {
        var work = new FileIoThreads(2);
        var allAtOnce = new CountDownLatch(8);
        var waited = new AtomicInteger();
        work.runAll(Collections.nCopies(8, () -> {
            allAtOnce.countDown();
            try {
                if (allAtOnce.await(30, TimeUnit.SECONDS)) waited.incrementAndGet();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }));
        assertEquals(8, waited.get(), "each waits for all others");
        var done = new AtomicInteger();
        work.runAll(Collections.nCopies(1000, done::incrementAndGet));
        assertEquals(1000, done.get());
        work.runAll(List.of());
        work.close();
    }

    @Test
    @Timeout(60)
    void afterAConcurrentShutdownNothingHasToBeRecovered() throws IOException {
        rig.newWork = () -> new ManualFileIoExecutor() {
            @Override
            public void runAll(List<Runnable> work) {
                var threads = new FileIoThreads(2);
                threads.runAll(work);
                threads.close();
            }
        };
        fill();
        rig.close();
        rig.open();
        assertTrue(rig.logDirectory().hadCleanShutdown());
        for (int partition = 1; partition < LOGS; partition++) {
            var log = rig.openOther(partition);
            assertEquals(10, log.endOffset());
            assertEquals(10, log.recoveryPoint());
        }
        rig.close();
    }

    @Test
    void aFailureAfterTheLoopsHaveEndedDoesNotBlockTheShutdown() throws IOException {
        fill();
        var hasEnded = new AtomicBoolean();
        var opened = new AtomicReference<LogOpenResult>();
        rig.logDirectory()
                .openLog(
                        LogFixture.TOPIC_ID,
                        LogFixture.TOPIC,
                        LOGS,
                        rig.config,
                        work -> runUnless(hasEnded, work),
                        opened::set);
        assertTrue(opened.get() instanceof LogOpenResult.Ready);
        hasEnded.set(true);
        rig.disk.failSyncs(path -> path.toString().contains("orders-"));
        rig.logDirectory().close();
        assertEquals(0, rig.disk.openFiles());
        rig.kill();
        rig.disk.failSyncs(null);
        rig.open();
        assertFalse(rig.logDirectory().hadCleanShutdown());
        assertEquals(10, rig.log().endOffset());
    }

    private static void await(CountDownLatch latch) {
        try {
            assertTrue(latch.await(30, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void join(@Nullable Thread thread) {
        try {
            if (thread != null) thread.join();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void runUnless(AtomicBoolean hasEnded, Runnable work) {
        if (hasEnded.get()) throw new RejectedExecutionException("the loop has ended");
        work.run();
    }
}
