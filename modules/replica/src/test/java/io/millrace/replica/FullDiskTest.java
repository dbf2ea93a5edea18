package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.Refused;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A partition on a disk that has no space.
class FullDiskTest extends ReplicaTest {

    private static final int ALL = -1;

    @AfterEach
    void freeSpace() {
        fixture.disk.isFull = false;
        fixture.disk.isFullForLogs = false;
    }

    private Promise<AppendResult> append(Partition partition, ByteBuffer bytes) {
        return partition.append(bytes, (short) ALL, fixture.release(bytes));
    }

    private static void assertRefused(Promise<AppendResult> done) {
        assertEquals(
                Errors.KAFKA_STORAGE_ERROR,
                assertInstanceOf(Refused.class, done.value()).code());
    }

    /// Fills the disk; returns the partition that is opened again after the first failed write.
    private Partition fill(Partition partition) {
        fixture.disk.isFullForLogs = true;
        fixture.disk.freeBytes = 0;
        append(partition, fixture.batch());
        fixture.runUntilIdle();
        var again = fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0);
        assertNotNull(again);
        return again;
    }

    @Test
    void aPartitionIsOpenedAgainWhereItStopped() throws IOException {
        var partition = fixture.orders("durability", "fsync");
        append(partition, fixture.batch());
        fixture.runUntilIdle();
        fixture.disk.isFullForLogs = true;
        fixture.disk.freeBytes = 0;
        var lost = append(partition, fixture.batch());
        fixture.loop.endIteration();
        assertRefused(lost);
        assertEquals(2, fixture.released);

        fixture.runUntilIdle();
        var again = fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0);
        assertNotNull(again, "existing records can be read without free space");
        assertNotSame(partition, again);
        assertEquals(1, ReplicaFixture.read(again, 0).size());
        assertRefused(append(again, fixture.batch()));
        assertEquals(3, fixture.released);

        fixture.disk.isFullForLogs = false;
        fixture.disk.freeBytes = 1L << 39;
        fixture.files.later();
        fixture.runUntilIdle();
        var written = append(again, fixture.batch());
        fixture.runUntilIdle();
        assertEquals(
                new OffsetRange(3, 6),
                assertInstanceOf(Appended.class, written.value()).offsets());
    }

    @Test
    void aNewPartitionWaitsForSpace() {
        fixture.disk.isFull = true;
        fixture.createOrders(1);
        fixture.runUntilIdle();
        assertNull(fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0));
        fixture.loop.expireDelays();
        fixture.runUntilIdle();
        assertNull(fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0));

        fixture.disk.isFull = false;
        fixture.loop.expireDelays();
        fixture.runUntilIdle();
        assertNotNull(fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0));
    }

    @Test
    void aDuplicateBatchIsAcknowledgedOnAFullDisk() {
        var partition = fixture.orders();
        var original = append(partition, fixture.producerBatch(77, 0));
        fixture.runUntilIdle();
        var again = fill(partition);
        assertEquals(
                assertInstanceOf(Appended.class, original.value()).offsets(),
                assertInstanceOf(
                                Appended.class,
                                append(again, fixture.producerBatch(77, 0)).value())
                        .offsets());
    }

    @Test
    void aBatchRefusedForWantOfSpaceIsAppendedBeforeLaterOnes() {
        var again = fill(fixture.orders());
        assertRefused(append(again, fixture.producerBatch(77, 34)));

        fixture.disk.isFullForLogs = false;
        fixture.disk.freeBytes = 1L << 39;
        fixture.files.later();
        fixture.runUntilIdle();
        var early = assertInstanceOf(
                Refused.class, append(again, fixture.producerBatch(77, 37)).value());
        assertEquals(Errors.NOT_ENOUGH_REPLICAS, early.code());
        append(again, fixture.producerBatch(77, 34));
        append(again, fixture.producerBatch(77, 37));
        assertEquals(6, again.logEndOffset());
    }

    /// Records may be deleted in order to free space.
    @Test
    void aDeletionCompletesWhenThereIsSpaceForTheLogStartOffset() throws IOException {
        var partition = fixture.orders();
        append(partition, fixture.batch());
        fixture.runUntilIdle();
        fixture.disk.isFull = true;
        partition.deletions().deleteBefore(2);
        var deleted = partition.deletions().whenDeletedOnReplicas(2, 60_000);
        fixture.runUntilIdle();
        assertFalse(deleted.isDone());
        fixture.disk.isFull = false;
        fixture.files.later();
        fixture.runUntilIdle();
        assertEquals(Errors.NONE, deleted.value());
    }

    @Test
    void aDeletionTimesOutOnAFullDiskAndIsCompletedLater() throws IOException {
        var partition = fixture.orders();
        append(partition, fixture.batch());
        fixture.runUntilIdle();
        fixture.disk.isFull = true;
        partition.deletions().deleteBefore(2);
        var late = partition.deletions().whenDeletedOnReplicas(2, 9_000);
        fixture.loop.advanceTime(8_999);
        fixture.runUntilIdle();
        assertFalse(late.isDone());
        fixture.loop.advanceTime(1);
        fixture.runUntilIdle();
        assertEquals(Errors.REQUEST_TIMED_OUT, late.value());

        fixture.disk.isFull = false;
        fixture.files.later();
        fixture.runUntilIdle();
        assertEquals(
                Errors.NONE, partition.deletions().whenDeletedOnReplicas(2, 0).value());
    }
}
