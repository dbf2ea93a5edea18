package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.Refused;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A partition with `durability=fsync`: records are durable once they are synced.
class DurablePartitionTest extends ReplicaTest {

    private static final int ALL = -1;

    @SuppressWarnings("NullAway.Init")
    private Partition partition;

    @BeforeEach
    void openPartition() {
        partition = fixture.orders("durability", "fsync");
    }

    private Promise<AppendResult> append(ByteBuffer bytes, int acks) {
        return partition.append(bytes, (short) acks, fixture.release(bytes));
    }

    private static OffsetRange offsets(Promise<AppendResult> done) {
        return assertInstanceOf(Appended.class, done.value()).offsets();
    }

    @Test
    void nothingIsAcknowledgedOrReadBeforeItIsSynced() throws IOException {
        var one = append(fixture.batch(), 1);
        var all = append(fixture.batch(), ALL);
        fixture.loop.endIteration();
        assertEquals(2, fixture.released, "the log has the bytes");
        assertFalse(one.isDone() || all.isDone());
        assertEquals(0, partition.highWatermark());
        assertEquals(0, ReplicaFixture.read(partition, 0).size());

        fixture.runUntilIdle();
        assertEquals(new OffsetRange(0, 3), offsets(one));
        assertEquals(new OffsetRange(3, 6), offsets(all));
        assertEquals(6, partition.highWatermark());
        assertEquals(2, ReplicaFixture.read(partition, 0).size());
    }

    @Test
    void aDuplicateBatchIsNotAcknowledgedBeforeItsOriginalIsSynced() {
        var original = append(fixture.producerBatch(77, 0), ALL);
        fixture.loop.endIteration();
        var repeated = append(fixture.producerBatch(77, 0), 1);
        fixture.loop.endIteration();
        assertFalse(repeated.isDone(), "the original could still be lost");

        fixture.runUntilIdle();
        assertEquals(original.value(), repeated.value());
        assertEquals(3, partition.logEndOffset());
    }

    @Test
    void aFailedSyncRefusesAllAppendsAndTakesThePartitionsOfTheLogDirectoryOffline() {
        var waiting = append(fixture.batch(), ALL);
        fixture.loop.endIteration();
        fixture.disk.failsSyncs = true;
        fixture.runUntilIdle();
        assertEquals(
                Errors.KAFKA_STORAGE_ERROR,
                assertInstanceOf(Refused.class, waiting.value()).code());
        assertTrue(partition.isOffline());

        fixture.disk.failsSyncs = false;
        var later = append(fixture.batch(), ALL);
        fixture.runUntilIdle();
        assertEquals(
                Errors.KAFKA_STORAGE_ERROR,
                assertInstanceOf(Refused.class, later.value()).code());
        assertEquals(0, partition.highWatermark());
    }

    @Test
    void aWaitingFetchIsNotifiedWhenTheRecordsAreSynced() {
        var notified = new int[1];
        partition.addListener(() -> notified[0]++);
        append(fixture.batch(), 0);
        fixture.loop.endIteration();
        assertEquals(0, notified[0]);
        fixture.runUntilIdle();
        assertEquals(1, notified[0]);
    }
}
