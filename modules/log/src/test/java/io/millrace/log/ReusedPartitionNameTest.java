package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.directory.LogRequest;
import io.millrace.log.directory.LogRequest.EarlierRecords;
import io.millrace.logdir.PartitionName;
import io.millrace.model.LogDirStatus;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// A topic was deleted, and another one has its name. It must not be missing the records of the earlier one, whose
/// offsets are in the checkpoints.
class ReusedPartitionNameTest {

    private static final Uuid LATER_TOPIC_ID = new Uuid(3, 3);

    private final LogFixture rig = new LogFixture();

    private void fillEarlierTopic() throws IOException {
        var log = rig.open();
        for (int i = 0; i < 10; i++) log.append(LogFixture.batch(1, 100, i), 1);
        log.write();
        rig.work.runCommitsAndSyncs();
        log.close();
        rig.work.runEverything();
    }

    /// Other nodes say that this one has records of the later topic.
    private long endOfLaterTopic() {
        return open(LATER_TOPIC_ID, EarlierRecords.EXPECTED).endOffset();
    }

    private Log open(Uuid topicId, EarlierRecords earlier) {
        var outcome = new AtomicReference<LogOpenResult>();
        var name = new PartitionName(LogFixture.TOPIC, 0);
        rig.logDirectory().openLog(new LogRequest(name, topicId, rig.config, earlier, Runnable::run), outcome::set);
        return assertInstanceOf(LogOpenResult.Ready.class, outcome.get()).log();
    }

    @Test
    void whenTheEarlierDirectoryIsStillThere() throws IOException {
        fillEarlierTopic();
        assertEquals(0, endOfLaterTopic());
    }

    @Test
    void afterACrashDuringTheDeletion() throws IOException {
        fillEarlierTopic();
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
        rig.kill();
        rig.openLogDirectory();
        assertEquals(0, endOfLaterTopic());
    }

    /// As at the end of a move to another directory. A sync that finds no directory would fail the whole disk.
    @Test
    void aClosedLogLeavesNoSyncBehind() throws IOException {
        var log = rig.open();
        log.append(LogFixture.batch(1, 100, 0), 1);
        log.flush();
        log.roll();
        log.close();
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
        rig.work.runEverything();

        assertEquals(LogDirStatus.State.WRITABLE, rig.logDirectory().status().state());
    }

    /// The disk was full, so the checkpoints still have the earlier topic.
    @Test
    void afterAPowerFailureDuringTheDeletionOnAFullDisk() throws IOException {
        fillEarlierTopic();
        rig.disk.setCapacity(0);
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
        rig.kill();
        rig.disk.setCapacity(1 << 30);
        rig.openLogDirectory();
        assertEquals(0, endOfLaterTopic());
    }

    /// The checkpoints could not be written while the disk was full.
    @Test
    void afterACrashOfTheLaterTopicThatFollowsADeletionOnAFullDisk() throws IOException {
        fillEarlierTopic();
        rig.disk.setCapacity(0);
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
        rig.disk.setCapacity(1 << 30);
        assertEquals(0, endOfLaterTopic());
        rig.kill();
        rig.openLogDirectory();
        assertEquals(0, endOfLaterTopic());
    }

    /// A log fails while its last records are only in the write-ahead log. Then its replica moves away.
    private void deleteFailedLog(Runnable beforeDeletion) throws IOException {
        var failed = rig.open();
        for (int i = 0; i < 10; i++) failed.append(LogFixture.batch(1, 100, i), 1);
        failed.write();
        rig.work.runCommits();
        failed.lifecycle().closeWithoutFlush();
        rig.work.runCommits();
        beforeDeletion.run();
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
    }

    @Test
    void nothingOfADeletedReplicaIsRestoredWhenItComesBack() throws IOException {
        deleteFailedLog(() -> {});
        var returned = rig.openOther(0);
        assertEquals(0, returned.endOffset());
        returned.append(LogFixture.batch(1, 100, 0), 1);
        returned.write();
        rig.work.runCommits();
        rig.kill();
        assertEquals(1, rig.open().endOffset());
    }

    @Test
    void nothingOfADeletedReplicaIsRestoredWhenItComesBackAfterACrash() throws IOException {
        deleteFailedLog(() -> {});
        rig.kill();
        assertEquals(0, rig.open().endOffset());
    }

    /// The disk was full, so the write-ahead log does not say that the replica was deleted.
    @Test
    void nothingIsRestoredToAReplicaThatHasYetToCatchUp() throws IOException {
        deleteFailedLog(() -> rig.disk.setCapacity(0));
        rig.kill();
        rig.disk.setCapacity(1 << 30);
        rig.openLogDirectory();
        assertEquals(0, open(LogFixture.TOPIC_ID, EarlierRecords.UNNEEDED).endOffset());
    }
}
