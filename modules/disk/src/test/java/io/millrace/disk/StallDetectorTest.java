package io.millrace.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.LongestWaits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class StallDetectorTest {

    private static final Path DIR = Path.of("/data");

    private final TestClock clock = new TestClock();
    private final StallDetector detector = new StallDetector(clock);

    /// Advances the clock, with a check every 100 ms.
    private void pass(int ms) {
        for (int i = 0; i < ms / 100; i++) {
            clock.advance(100);
            detector.check();
        }
    }

    @Test
    void aDiskThatCompletesNothingForTwoSecondsDoesNotRespond() {
        pass(10_000);
        assertFalse(detector.isStalled(), "nobody waits for it");
        try (var _ = detector.begin()) {
            pass(2_000);
            assertFalse(detector.isStalled());
            pass(100);
            assertTrue(detector.isStalled());
        }
        pass(100);
        assertFalse(detector.isStalled());
    }

    @Test
    void aSlowDiskRespondsAsLongAsItCompletesSomeSyncs() {
        try (var _ = detector.begin()) {
            for (int i = 0; i < 10; i++) {
                pass(1_500);
                detector.onSynced();
                assertFalse(detector.isStalled());
            }
        }
    }

    @Test
    void theReasonIsThatOfTheOperatingSystem() {
        try (var _ = detector.begin()) {
            pass(3_000);
            assertEquals("the disk of /data does not respond", detector.reason(DIR));
            detector.onRefused("Too many open files");
            assertEquals("the disk of /data cannot be written now: Too many open files", detector.reason(DIR));
        }
    }

    @Test
    void aDiskIsOnProbationAfterItResponds() {
        try (var _ = detector.begin()) {
            pass(3_000);
        }
        pass(9_000);
        assertTrue(detector.isOnProbation());
        assertFalse(detector.isStalled());
        pass(1_000);
        assertFalse(detector.isOnProbation());
    }

    @Test
    void aPauseOfTheProcessIsNoStall() {
        try (var _ = detector.begin()) {
            clock.advance(7_000);
            detector.check();
            assertFalse(detector.isStalled());
            pass(2_100);
            assertTrue(detector.isStalled());
        }
    }

    /// Writes return from the page cache at once while the disk does not respond, so only syncs show that it does.
    @Test
    void writesAreWaitsAndSyncsAreSignsOfLife() throws IOException {
        var memory = new MemoryDisk(clock);
        memory.createDirectories(DIR);
        var hanging = new ForwardingDisk(memory) {
            @Override
            public DiskFile openToAppend(Path file) throws IOException {
                return new ForwardingFile(super.openToAppend(file)) {
                    @Override
                    public void write(ByteBuffer source, long positionBytes) throws IOException {
                        pass(3_000);
                        assertTrue(detector.isStalled(), "while the write hangs");
                        super.write(source, positionBytes);
                    }
                };
            }
        };
        try (var _ = detector.begin();
                var file = new StallMonitoringDisk(hanging, detector).openToAppend(DIR.resolve("file"))) {
            file.write(ByteBuffer.allocate(1), 0);
            pass(100);
            assertTrue(detector.isStalled(), "the other one still waits");
            file.sync();
            pass(100);
            assertFalse(detector.isStalled());
        }
    }

    @Test
    void onlyCommitsAndWritesThatHangShowHowSlowTheDiskIs() {
        detector.begin().close();
        var commit = detector.begin();
        pass(100);
        assertEquals(OptionalLong.empty(), detector.pollWaits().sampleMs());
        pass(400);
        assertEquals(OptionalLong.of(500), detector.pollWaits().sampleMs());
        pass(300);
        commit.closeCommit();
        assertEquals(OptionalLong.of(800), detector.pollWaits().sampleMs());
        assertEquals(LongestWaits.NONE, detector.pollWaits());
    }
}
