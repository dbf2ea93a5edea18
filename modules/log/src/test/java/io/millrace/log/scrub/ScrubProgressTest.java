package io.millrace.log.scrub;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.LogFixture;
import io.millrace.logdir.PartitionName;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ScrubProgressTest {

    private static final PartitionName OLD = new PartitionName(LogFixture.TOPIC, 0);
    private static final PartitionName NEW = new PartitionName(LogFixture.TOPIC, 1);

    private final LogFixture rig = new LogFixture();

    private ScrubProgress progress() throws IOException {
        return new ScrubProgress(rig.log().repairableLog().partitionDir().logDir());
    }

    @Test
    void logsThatWereNeverVerifiedDoNotCountAsOld() throws IOException {
        rig.open();
        rig.clock.advance(1_000);
        var progress = progress();
        progress.onVerified(OLD);
        rig.clock.advance(9_000);
        assertFalse(progress.beginPass(10_000));
        rig.clock.advance(1_000);
        assertTrue(progress.beginPass(10_000));
        progress.onVerifiedTo(NEW, 5);
        assertEquals(1_000, progress.oldestPassMs());
        progress.onVerified(OLD);
        assertEquals(11_000, progress.oldestPassMs());
    }

    @Test
    void aPassContinuesAfterARestart() throws IOException {
        rig.open();
        rig.openOther(1);
        rig.clock.advance(1_000);
        var before = progress();
        before.onVerified(OLD);
        before.onVerifiedTo(NEW, 5);
        before.write();
        rig.clock.advance(1_000);
        var after = progress();
        assertTrue(after.isDone(OLD));
        assertFalse(after.isDone(NEW));
        assertEquals(5, after.nextOffset(NEW));
        assertTrue(after.beginPass(1_000));
        assertFalse(after.isDone(OLD));
        assertEquals(0, after.nextOffset(NEW), "the progress of an earlier pass is ignored");
    }

    @Test
    void deletedLogsAreRemoved() throws IOException {
        rig.open();
        rig.clock.advance(1_000);
        var progress = progress();
        progress.onVerified(OLD);
        progress.onVerified(NEW); // which has no directory
        progress.write();
        assertTrue(progress().isDone(OLD));
        assertFalse(progress().isDone(NEW));
        progress.onLogDeleted(OLD);
        progress.write();
        assertFalse(progress().isDone(OLD));
    }

    @Test
    void aLogWithAReadFailureIsVerifiedAgainInTheCurrentPass() throws IOException {
        rig.open();
        var progress = progress();
        progress.onVerified(OLD);
        progress.restart(OLD);
        assertFalse(progress.isDone(OLD));
        assertEquals(0, progress.nextOffset(OLD));
        progress.onVerified(OLD);
        assertTrue(progress.isDone(OLD));
    }
}
