package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.model.Promise;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.context.Peers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Partition 0 of `orders` moves to the other log directory of the node.
class DirectoryMoveTest {

    private static final int MAX_STEPS = 2_000;

    @TempDir
    Path dir;

    private final FaultyDisk secondDisk = new FaultyDisk();

    @SuppressWarnings("NullAway.Init")
    private ReplicaFixture fixture;

    private Path second;

    @BeforeEach
    void begin() throws IOException {
        second = dir.resolve(ReplicaFixture.SECOND);
        start();
        fixture.orders();
        if (partition().logDir().equals(second)) moveTo(dir);
    }

    private void start() throws IOException {
        fixture = new ReplicaFixture(dir, secondDisk, Peers.none());
        fixture.change(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.LOG_DIRECTORIES.number()));
    }

    @AfterEach
    void end() {
        secondDisk.failsWrites = false;
        fixture.close();
    }

    private Partition partition() {
        var partition = fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0);
        assertNotNull(partition);
        return partition;
    }

    private Promise<AppendResult> append() {
        return partition().append(fixture.batch(), (short) -1, () -> {});
    }

    private void requestMoveTo(Path target) {
        assertEquals(
                Errors.NONE,
                fixture.shard.moveToLogDir(ReplicaFixture.ORDERS, 0, target).value());
    }

    private void step() {
        fixture.runUntilIdle();
        fixture.loop.advanceTime(20);
    }

    private boolean isIn(Path logDir) {
        var partition = fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0);
        return partition != null && partition.logDir().equals(logDir);
    }

    private void moveTo(Path target) {
        requestMoveTo(target);
        for (int i = 0; i < MAX_STEPS && !isIn(target); i++) step();
        assertTrue(isIn(target));
    }

    private List<Long> baseOffsets() throws IOException {
        var offsets = new ArrayList<Long>();
        long next = 0;
        while (next < partition().logEndOffset()) {
            for (var batch : ReplicaFixture.read(partition(), next)) {
                offsets.add(batch.baseOffset());
                next = batch.endOffset();
            }
        }
        return offsets;
    }

    @Test
    void everyAcknowledgedRecordMovesWhileProducersContinue() throws IOException {
        var expected = new ArrayList<Long>();
        var results = new ArrayList<Promise<AppendResult>>();
        for (int i = 0; i < 50; i++) results.add(append());
        step();
        requestMoveTo(second);
        for (int i = 0; i < MAX_STEPS && !isIn(second); i++) {
            if (fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0) != null) results.add(append());
            step();
        }
        assertTrue(isIn(second));
        for (var result : results)
            result.thenAccept(appended -> {
                if (appended instanceof AppendResult.Appended written)
                    expected.add(written.offsets().first());
            });
        assertTrue(expected.size() >= 50);
        assertTrue(baseOffsets().containsAll(expected));
        assertEquals(partition().logEndOffset(), partition().highWatermark());
        assertEquals(List.of(), fixture.shard.futureReplicas());
        assertFalse(Files.exists(dir.resolve("orders-0")), "the old log is deleted");
    }

    /// The copy of an empty log is synced before the first record comes.
    @Test
    void recordsThatFollowTheSyncOfTheCopyMoveToo() throws IOException {
        requestMoveTo(second);
        int appended = 0;
        for (int i = 0; i < MAX_STEPS && !isIn(second); i++) {
            if (fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0) != null) {
                append();
                appended++;
            }
            fixture.loop.endIteration();
            fixture.files.runAll();
            fixture.loop.advanceTime(1);
        }
        step();
        assertTrue(isIn(second));
        assertTrue(appended > 0);
        append();
        step();
        assertEquals(partition().logEndOffset(), partition().highWatermark());
        assertEquals(partition().logEndOffset() / 3, baseOffsets().size());
    }

    @Test
    void theMoveContinuesAfterARestart() throws IOException {
        for (int i = 0; i < 20; i++) append();
        step();
        requestMoveTo(second);
        fixture.runUntilIdle();
        fixture.close();
        start();
        fixture.createOrders(1);
        for (int i = 0; i < MAX_STEPS && !isIn(second); i++) step();
        assertEquals(20, baseOffsets().size());
        assertEquals(second, partition().logDir());
    }

    @Test
    void aMoveBackCancelsTheCopy() {
        append();
        step();
        requestMoveTo(second);
        requestMoveTo(dir);
        for (int i = 0; i < 100; i++) step();
        assertEquals(dir, partition().logDir());
        assertFalse(Files.exists(second.resolve("orders-0")));
    }

    @Test
    void thePartitionStaysIfTheOtherDiskFails() throws IOException {
        append();
        step();
        secondDisk.failsWrites = true;
        requestMoveTo(second);
        for (int i = 0; i < 100; i++) step();
        append();
        step();
        assertEquals(dir, partition().logDir());
        assertEquals(2, baseOffsets().size());
    }

    /// The last records are written when the partition is closed for the end of the move.
    @Test
    void thePartitionIsOpenedAgainIfItsOwnDiskFailsAtTheEnd() {
        moveTo(second);
        append();
        step();
        requestMoveTo(dir);
        for (int i = 0; i < MAX_STEPS && isIn(second); i++) {
            append();
            secondDisk.failsReads = i % 2 == 1;
            step();
        }
        secondDisk.failsReads = false;
        for (int i = 0; i < MAX_STEPS && !isIn(dir); i++) step();
        assertTrue(isIn(dir));
    }

    @Test
    void aTopicThatIsDeletedDuringTheMoveLeavesNoFiles() {
        append();
        step();
        requestMoveTo(second);
        fixture.change(new TopicDeleted(ReplicaFixture.ORDERS));
        for (int i = 0; i < 100; i++) step();
        assertFalse(Files.exists(dir.resolve("orders-0")));
        assertFalse(Files.exists(second.resolve("orders-0")));
    }

    @Test
    void anUnknownDirectoryIsRefused() {
        assertEquals(
                Errors.LOG_DIR_NOT_FOUND,
                fixture.shard
                        .moveToLogDir(ReplicaFixture.ORDERS, 0, dir.resolve("third"))
                        .value());
    }
}
