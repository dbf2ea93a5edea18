package io.millrace.log.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.MemoryDisk;
import io.millrace.disk.TestClock;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Whether a log directory counts as complete after the previous processes were killed, shut down cleanly, or
/// ended with a reboot.
class RebootDetectorTest {

    private static final Path DIR = Path.of("/data");

    private final MemoryDisk memory = new MemoryDisk(new TestClock());
    private String run = "first";

    private final ForwardingDisk disk = new ForwardingDisk(memory) {
        @Override
        public String bootId() {
            return run;
        }
    };

    @BeforeEach
    void begin() throws IOException {
        disk.createDirectories(DIR);
        starts(false).recordBootId();
    }

    private RebootDetector starts(boolean hasLostNothing) throws IOException {
        var process = new RebootDetector(disk, DIR);
        assertEquals(hasLostNothing, process.hasLostNothing());
        return process;
    }

    @Test
    void aKilledProcessLosesNothingUnlessTheMachineReboots() throws IOException {
        starts(true);
        starts(true);
        run = "second";
        starts(false);
        starts(false).recordBootId();
        starts(true);
    }

    @Test
    void aCleanShutdownSurvivesAReboot() throws IOException {
        starts(true).recordAllSynced();
        run = "second";
        starts(true);
        run = "third";
        starts(false);
    }

    @Test
    void aCleanShutdownDoesNotHideAnEarlierLoss() throws IOException {
        run = "second";
        starts(false).recordAllSynced();
        starts(false);
    }

    @Test
    void afterADiskFailureThePageCacheIsSuspect() throws IOException {
        var process = starts(true);
        process.invalidate();
        process.recordAllSynced();
        assertFalse(starts(false).wasAllSynced(), "the page cache may still hold more");
    }

    @Test
    void withoutABootIdOnlyACleanShutdownCounts() throws IOException {
        run = "";
        starts(false).recordBootId();
        var process = starts(false);
        process.recordBootId();
        process.recordAllSynced();
        starts(true);
        starts(false);
    }
}
