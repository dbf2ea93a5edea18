package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.maintenance.CompactionScheduler;
import io.millrace.replica.read.ReadResult;
import io.millrace.wire.record.KafkaBatchFilter;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompactionSchedulerTest extends ReplicaTest {

    private static final KafkaRecordReader READER = new KafkaRecordReader(1 << 20);

    @Override
    ReplicaFixture newFixture() throws IOException {
        return new ReplicaFixture(dir, READER, new KafkaBatchFilter(READER));
    }

    private Partition partition(int index) {
        var partition = fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, index);
        if (partition == null) throw new AssertionError("not open");
        return partition;
    }

    /// A batch of three records of key `k`, in a segment of its own.
    private void put(int index) {
        fixture.loop.advanceTime(2);
        partition(index).append(fixture.batch(), (short) 1, () -> {});
        fixture.runUntilIdle();
    }

    private List<Long> offsets(int index) throws IOException {
        var offsets = new ArrayList<Long>();
        long at = 0;
        while (at < partition(index).logEndOffset()) {
            var records =
                    assertInstanceOf(ReadResult.Records.class, ReplicaFixture.readNow(partition(index), at, 1 << 20));
            var slice = records.slice();
            if (slice == null) throw new AssertionError("nothing at " + at);
            var batch = new RecordBatch(slice.fileSlice().readFully(), 0);
            try {
                READER.read(batch, record -> offsets.add(record.offset()));
            } catch (MalformedRecords e) {
                throw new AssertionError(e);
            }
            at = batch.endOffset();
            slice.fileSlice().release();
        }
        return offsets;
    }

    private void pass(long ms) {
        fixture.loop.advanceTime(ms);
        fixture.runUntilIdle();
        // a log directory has recurring work, so it never runs out of it; these steps are enough for a compaction
        for (int i = 0; i < 50 && fixture.files.later(); i++) fixture.runUntilIdle();
    }

    @Test
    void everyPartitionThatIsDueIsCompacted() throws IOException {
        fixture.createOrders(3, "cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0");
        fixture.runUntilIdle();
        for (int i = 0; i < 3; i++) put(0);
        for (int i = 0; i < 4; i++) put(1);
        new CompactionScheduler(
                        fixture.shards,
                        fixture.context,
                        fixture.context.logDirectories().main())
                .start();
        fixture.runUntilIdle();
        pass(14_000);
        assertEquals(9, offsets(0).size(), "it waits first");
        pass(1_001);
        assertEquals(List.of(5L, 6L, 7L, 8L), offsets(0));
        assertEquals(List.of(8L, 9L, 10L, 11L), offsets(1));
        assertEquals(List.of(), offsets(2));
        put(1);
        pass(1);
        pass(15_000);
        assertEquals(List.of(11L, 12L, 13L, 14L), offsets(1), "it keeps checking");
    }

    @Test
    void itCanBeSwitchedOff() throws IOException {
        fixture.createOrders(1, "cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0");
        fixture.runUntilIdle();
        for (int i = 0; i < 3; i++) put(0);
        fixture.setServerValue("log.cleaner.enable", "false");
        new CompactionScheduler(
                        fixture.shards,
                        fixture.context,
                        fixture.context.logDirectories().main())
                .start();
        pass(60_000);
        assertEquals(9, offsets(0).size());
        fixture.setServerValue("log.cleaner.enable", "true");
        pass(15_000);
        assertEquals(4, offsets(0).size());
    }

    /// Otherwise compaction would take the timestamp of its first record for the time to remove tombstones.
    @Test
    void aDeleteHorizonFromAProducerIsCleared() throws IOException {
        fixture.createOrders(1, "cleanup.policy", "compact");
        fixture.runUntilIdle();
        ByteBuffer batch = fixture.batch();
        batch.putShort(21, (short) 0x40);
        batch.putInt(17, new RecordBatch(batch, 0).computeCrc());
        partition(0).append(batch, (short) 1, () -> {});
        fixture.runUntilIdle();
        assertFalse(ReplicaFixture.read(partition(0), 0).getFirst().hasDeleteHorizon());
    }
}
