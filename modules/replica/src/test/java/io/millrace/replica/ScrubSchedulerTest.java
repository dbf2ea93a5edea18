package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.replica.maintenance.ScrubScheduler;
import io.millrace.replica.read.ReadResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ScrubSchedulerTest extends ReplicaTest {

    private static final long CHECK_INTERVAL_MS = 10_000;

    private Partition partition(int index) {
        var partition = fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, index);
        if (partition == null) throw new AssertionError("not open");
        return partition;
    }

    /// Three batches of three records each, in a closed segment each, and one that is not closed.
    private void fill(int index) {
        for (int i = 0; i < 4; i++) {
            fixture.loop.advanceTime(2);
            partition(index).append(fixture.batch(), (short) 1, () -> {});
            fixture.runUntilIdle();
        }
    }

    private Path segment(int index, long base) {
        return dir.resolve("orders-" + index).resolve("%020d.log".formatted(base));
    }

    private Path quarantineFile(int index, long offset) {
        return dir.resolve("orders-" + index).resolve("%020d.quarantined".formatted(offset));
    }

    private void corrupt(int index, long base) throws IOException {
        var file = segment(index, base);
        var bytes = Files.readAllBytes(file);
        bytes[70] ^= 1;
        Files.write(file, bytes);
    }

    private void pass(long ms) {
        fixture.loop.advanceTime(ms);
        fixture.runUntilIdle();
        // a log directory has recurring work, so it never runs out of it; these steps are enough for a pass
        for (int i = 0; i < 200 && fixture.files.later(); i++) fixture.runUntilIdle();
    }

    private void startScheduler() {
        new ScrubScheduler(
                        fixture.shards,
                        fixture.context,
                        fixture.context.logDirectories().main())
                .start();
        fixture.runUntilIdle();
        pass(1);
    }

    @Test
    void everyPartitionIsVerifiedAndRepaired() throws IOException {
        fixture.createOrders(3, "segment.ms", "1");
        pass(1);
        for (int i = 0; i < 3; i++) fill(i);
        pass(2_000);
        corrupt(0, 3);
        corrupt(2, 0);
        startScheduler();
        assertTrue(Files.exists(quarantineFile(0, 3)));
        assertTrue(Files.exists(quarantineFile(2, 0)));
        assertEquals(0, Files.size(segment(0, 3)));
        var refused = assertInstanceOf(ReadResult.Refused.class, partition(0).read(3, 1 << 20, -1, true));
        assertEquals(Errors.CORRUPT_MESSAGE, refused.code());
        for (long offset : new long[] {0, 6, 9}) {
            assertEquals(
                    offset, ReplicaFixture.read(partition(0), offset).getFirst().baseOffset());
        }
        assertEquals(12, partition(0).logEndOffset());
        assertEquals(12, partition(0).highWatermark());
        fill(0);
        assertEquals(24, partition(0).highWatermark());
    }

    /// In every event loop iteration while a segment is repaired.
    @Test
    void otherRecordsAreServedDuringARepair() throws IOException {
        fixture.createOrders(1, "segment.ms", "1");
        pass(1);
        fill(0);
        pass(2_000);
        corrupt(0, 3);
        new ScrubScheduler(
                        fixture.shards,
                        fixture.context,
                        fixture.context.logDirectories().main())
                .start();
        int produced = 4;
        for (int i = 0; i < 60; i++) {
            fixture.files.later();
            fixture.runUntilIdle();
            for (long offset : new long[] {0, 6, 9}) {
                assertEquals(
                        offset,
                        ReplicaFixture.read(partition(0), offset).getFirst().baseOffset());
            }
            switch (ReplicaFixture.readNow(partition(0), 3, 1 << 20)) {
                // first a retriable error, until it is certain that the records are lost
                case ReadResult.Refused refused ->
                    assertTrue(
                            refused.code() == Errors.KAFKA_STORAGE_ERROR || refused.code() == Errors.CORRUPT_MESSAGE,
                            refused::toString);
                case ReadResult.Diverged diverged -> throw new AssertionError("diverged: " + diverged);
                case ReadResult.Records records -> {
                    var slice = records.slice();
                    if (slice == null) throw new AssertionError("nothing, and no error");
                    slice.fileSlice().release();
                    assertFalse(Files.size(segment(0, 3)) == 0);
                }
            }
            partition(0).append(fixture.batch(), (short) 1, () -> {});
            fixture.runUntilIdle();
            assertEquals(3L * ++produced, partition(0).highWatermark());
        }
        assertInstanceOf(ReadResult.Refused.class, partition(0).read(3, 1 << 20, -1, true));
    }

    @Test
    void theNextPassComesAfterTheInterval() throws IOException {
        fixture.createOrders(1, "segment.ms", "1");
        pass(1);
        fill(0);
        pass(2_000);
        startScheduler();
        corrupt(0, 3);
        pass(CHECK_INTERVAL_MS);
        pass(CHECK_INTERVAL_MS);
        assertFalse(Files.exists(quarantineFile(0, 3)), "it was verified before");
        pass(TimeUnit.DAYS.toMillis(7));
        pass(CHECK_INTERVAL_MS);
        assertTrue(Files.exists(quarantineFile(0, 3)));
    }

    @Test
    void itCanBeSwitchedOffAndOn() throws IOException {
        fixture.createOrders(1, "segment.ms", "1");
        pass(1);
        fill(0);
        pass(2_000);
        corrupt(0, 3);
        fixture.setServerValue("log.scrub.bytes.per.second", "0");
        startScheduler();
        pass(CHECK_INTERVAL_MS);
        assertFalse(Files.exists(quarantineFile(0, 3)));
        fixture.setServerValue("log.scrub.bytes.per.second", "1048576");
        pass(CHECK_INTERVAL_MS);
        assertTrue(Files.exists(quarantineFile(0, 3)));
    }
}
