package io.millrace.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UptimeClockTest {

    private static final Path DIR = Path.of("/data");

    private final TestClock clock = new TestClock();
    private final MemoryDisk disk = new MemoryDisk(clock);
    private final ManualFileIoExecutor work = new ManualFileIoExecutor();

    UptimeClockTest() {
        disk.createDirectories(DIR);
    }

    private UptimeClock open() throws IOException {
        return new UptimeClock(disk, DIR, clock, work);
    }

    @Test
    void dependsOnTheMonotonicClockOnly() throws IOException {
        var uptime = open();
        assertEquals(0, uptime.nowMs());
        clock.advance(70);
        clock.jumpWallClock(TimeUnit.DAYS.toMillis(3650));
        assertEquals(70, uptime.nowMs());
        clock.jumpWallClock(-2 * TimeUnit.DAYS.toMillis(3650));
        assertEquals(70, uptime.nowMs());
    }

    @Test
    void continuesAfterARestartWithoutTheTimeBetween() throws IOException {
        var uptime = open();
        clock.advance(5_000);
        uptime.write();
        clock.advance(1_000);
        var next = open();
        assertEquals(5_000, next.nowMs());
        clock.advance(10);
        assertEquals(5_010, next.nowMs());
    }

    @Test
    void itsTimestampStartsAtTheWallClockAndContinuesWithoutIt() throws IOException {
        long createdMs = clock.wallMs();
        var uptime = open();
        clock.advance(5_000);
        assertEquals(createdMs + 5_000, uptime.timestampMs());
        uptime.write();
        clock.jumpWallClock(TimeUnit.DAYS.toMillis(3650));
        assertEquals(createdMs + 5_000, open().timestampMs());
    }

    @Test
    void isWrittenPeriodically() throws IOException {
        open().startPeriodicWrites();
        for (int i = 1; i <= 3; i++) {
            clock.advance(30_000);
            work.runDelayed();
            assertEquals(30_000L * i, open().nowMs());
        }
    }

    @Test
    void convertsToAndFromMonotonicTime() throws IOException {
        var uptime = open();
        long startNs = clock.monotonicNs();
        clock.advance(1_000);
        assertEquals(0, uptime.uptimeMsAt(startNs));
        assertEquals(startNs, uptime.monotonicNsAt(0));
        assertEquals(clock.monotonicNs(), uptime.monotonicNsAt(1_000));
        assertEquals(clock.monotonicNs(), uptime.monotonicNsAt(Long.MAX_VALUE), "never in the future");
    }

    @Test
    void aCorruptFileRestartsAtZero() throws IOException {
        var uptime = open();
        clock.advance(123_456);
        uptime.write();
        var file = DIR.resolve(UptimeClock.FILE);
        var good = disk.bytes(file);
        for (int i = 0; i < good.length; i++) {
            var bad = good.clone();
            bad[i] ^= 1;
            disk.replaceContent(file, bad);
            long nowMs = open().nowMs();
            assertTrue(nowMs == 0 || nowMs == 123_456, "byte %d makes it %d".formatted(i, nowMs));
        }
        disk.replaceContent(file, new byte[0]);
        assertEquals(0, open().nowMs());
    }

    @Test
    void aLineWithoutChecksumIsRejected() throws IOException {
        var file = DIR.resolve("lines");
        disk.replaceContent(file, "0\n1\n17 0\n".getBytes(StandardCharsets.UTF_8));
        assertThrows(IOException.class, () -> ChecksummedCheckpointFile.read(disk, file, 1));
    }
}
