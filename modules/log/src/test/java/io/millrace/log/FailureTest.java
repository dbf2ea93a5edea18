package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Failing writes and syncs.
class FailureTest {

    private final LogFixture rig = new LogFixture("segment.bytes", "1000");

    @Test
    void aLogIsUnusableAfterAFailedWriteUntilItIsReopened() throws IOException {
        var log = rig.open();
        log.append(LogFixture.batch(1, 100, 1), 1);
        log.write();
        rig.disk.failWrites(file -> file.toString().endsWith(".log"));
        log.append(LogFixture.batch(1, 100, 1), 1);
        log.append(LogFixture.batch(1, 100, 1), 1);
        assertThrows(IOException.class, log::write);
        rig.disk.failWrites(null);

        assertThrows(IOException.class, log::write);
        assertThrows(IOException.class, () -> log.append(LogFixture.batch(1, 100, 1), 1));
        assertThrows(IOException.class, () -> log.reader().readBlocking(0, 9, 100, true));
        assertThrows(IOException.class, log::applyRetention);
        assertThrows(IOException.class, () -> log.truncateTo(0));
        assertEquals(1, log.writtenEnd());

        rig.close();
        var again = rig.open();
        assertFalse(rig.logDirectory().hadCleanShutdown(), "the shutdown of a failed log is not clean");
        assertEquals(2, again.endOffset());
    }

    @Test
    void aFailedSyncIsFinal() throws IOException {
        var log = rig.open();
        rig.disk.failSyncs(file -> file.toString().endsWith(".log"));
        for (int i = 0; i < 20; i++) log.append(LogFixture.batch(1, 100, 1), 1);
        rig.work.runCommitsAndSyncs();
        rig.disk.failSyncs(null);

        assertEquals(0, log.recoveryPoint());
        assertThrows(IOException.class, () -> log.append(LogFixture.batch(1, 100, 1), 1));
        rig.work.runCommitsAndSyncs();
        assertEquals(0, log.recoveryPoint());
    }

    @Test
    void aFailedIndexWriteFailsTheRoll() throws IOException {
        var log = rig.open();
        rig.disk.failWrites(file -> file.toString().endsWith(".snapshot"));
        assertThrows(IOException.class, () -> {
            for (int i = 0; i < 20; i++) log.append(LogFixture.batch(1, 100, 1), 1);
        });
        rig.disk.failWrites(null);
        assertThrows(IOException.class, log::write);

        rig.close();
        var again = rig.open();
        assertTrue(again.endOffset() > 0);
        again.append(LogFixture.batch(1, 100, 1), 1);
        again.write();
    }

    @Test
    void aFailedShutdownIsNotRecordedAsClean() throws IOException {
        var log = rig.open();
        log.append(LogFixture.batch(1, 100, 1), 1);
        rig.disk.failSyncs(file -> file.toString().endsWith(".log"));
        rig.close();
        rig.disk.failSyncs(null);
        assertEquals(1, rig.open().endOffset());
        assertFalse(rig.logDirectory().hadCleanShutdown());
    }
}
