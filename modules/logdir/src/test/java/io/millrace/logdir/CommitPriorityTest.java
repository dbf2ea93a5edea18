package io.millrace.logdir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.TestClock;
import io.millrace.disk.local.LocalDisk;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class CommitPriorityTest {

    private static final long AN_HOUR_MS = 3_600_000;

    private final CommitPriority priority = new CommitPriority(0, AN_HOUR_MS);

    @Test
    void doesNotWaitWithoutACommit() {
        priority.awaitCommit();
        priority.onCommitStart(0);
        priority.onCommitEnd();
        priority.awaitCommit();
    }

    @Test
    void waitsForTheCommitInProgress() throws Exception {
        priority.onCommitStart(0);
        var waiting = Thread.ofPlatform().start(priority::awaitCommit);
        awaitBlocked(waiting);
        priority.onCommitEnd();
        assertTrue(waiting.join(Duration.ofMinutes(1)), "still waits after the commit");
    }

    @Test
    void doesNotWaitForTheNextCommit() throws Exception {
        priority.onCommitStart(0);
        var waiting = Thread.ofPlatform().start(priority::awaitCommit);
        awaitBlocked(waiting);
        priority.onCommitEnd();
        priority.onCommitStart(0);
        assertTrue(waiting.join(Duration.ofMinutes(1)), "waits for the second commit");
    }

    @Test
    void stopsWaitingForAHangingCommit() {
        var impatient = new CommitPriority(0, 1);
        impatient.onCommitStart(0);
        impatient.awaitCommit();
    }

    @Test
    void isNotIdleDuringALongCommit() {
        long laterNs = Duration.ofMinutes(1).toNanos();
        priority.onCommitStart(0);
        assertFalse(priority.isIdle(laterNs));
        priority.onCommitEnd();
        assertTrue(priority.isIdle(laterNs));
    }

    @Test
    void aBackgroundReadWaitsOnlyIfItGoesToTheDisk(@TempDir Path directory) throws Exception {
        var clock = new TestClock();
        var path = Files.write(directory.resolve("segment"), new byte[2]);
        var slow = new ForwardingDisk.ForwardingFile(new LocalDisk().openToRead(path)) {
            @Override
            public boolean isInPageCache(long positionBytes, long lengthBytes) {
                clock.advance(1);
                return positionBytes == 0;
            }
        };
        try (var file = new BackgroundFile(slow, priority, clock)) {
            priority.onCommitStart(clock.monotonicNs());
            assertEquals(1, file.read(ByteBuffer.allocate(1), 0));

            var read = new FutureTask<>(() -> file.read(ByteBuffer.allocate(1), 1));
            awaitBlocked(Thread.ofPlatform().start(read));
            assertFalse(read.isDone());
            priority.onCommitEnd();
            assertEquals(1, read.get());
        }
    }

    private static void awaitBlocked(Thread thread) {
        while (thread.getState() != Thread.State.TIMED_WAITING && thread.isAlive()) Thread.onSpinWait();
    }
}
