package io.millrace.queue.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.queue.delay.LargeBatchTurns.Purpose;
import io.millrace.replica.Partition;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult.Appended;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Delayed batches that are too large to stay in memory without compression.
class LargeDelayedRecordsTest extends DelayNodeTest {

    private static final int ZSTD = 4;
    private static final String VALUE = "x".repeat(3 << 20);
    private static final AppendOptions OPTIONS = new AppendOptions((short) -1, 10_000);

    @BeforeEach
    void allowLargeBatches() {
        fixture.maxDecompressedBytes = 64 << 20;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void largeRecordsKeepTheirOrderAndStayCompressed(boolean losesResponse) throws Exception {
        store(0, small("a"), large("b", "5s"), record("now=1"), large("c", "5s"));
        append(4, small("d"));
        lostResponses = losesResponse ? 2 : 0;
        fixture.advanceTime(5_000);
        restart();
        for (int i = 0; i < 5; i++) fixture.advanceTime(1_000);

        assertEquals(List.of("now=1", "a=1", "b=large", "c=large", "d=1"), delivered());
        assertAllCompressed();
    }

    @Test
    void aRepeatedBatchIsDeliveredOnce() throws Exception {
        lostResponses = 1;
        append(compressed(batch(0, large("a", "5s"))), OPTIONS);
        store(0, large("a", "5s"));
        fixture.advanceTime(5_000);
        assertEquals(List.of("a=large"), delivered());
    }

    @Test
    void aLargeRecordIsCancelledInItsBatchAndWhenItIsDueSoon() throws Exception {
        store(0, large("a", "1s"), large("b", "1s"), large("c", "1s"), record("a=", DueTime.CANCEL, ""));
        append(4, record("b=", DueTime.CANCEL, ""));
        fixture.advanceTime(1_000);
        assertEquals(List.of("c=large"), delivered());
        assertEquals(0, waitingBytes());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeRecordFollowsItsTransaction(boolean isCommit) throws Exception {
        var batch = compressed(batch(0, large("a", "5s")).transactional());
        assertInstanceOf(Appended.class, append(batch, new AppendOptions((short) -1, 10_000, verifier)));
        endTransaction(1, isCommit);
        fixture.advanceTime(5_000);
        assertEquals(isCommit ? List.of("a=large") : List.of(), delivered());
    }

    @Test
    void aLargeRecordStaysCompressedWhenItIsCopiedToTheEndOfTheLog() throws Exception {
        store(0, large("late", "1h"));
        for (int i = 1; i <= 23; i++) store(i, large("cancelled", "1s"));
        append(24, record("cancelled=", DueTime.CANCEL, ""));
        for (int i = 0; i < 5; i++) fixture.advanceTime(600_000);
        assertTrue(partitions().anyMatch(partition -> partition.logStartOffset() > 1));

        fixture.advanceTime(600_000);
        assertEquals(List.of("late=large"), delivered());
        assertAllCompressed();
    }

    @Test
    void aBatchAtTheLimitForDecompressionDoesNotBlockTheLog() throws Exception {
        var batch = batch(0, large("a", "5s"));
        fixture.maxDecompressedBytes = batch.build().remaining() - RecordBatch.HEADER_BYTES;
        assertInstanceOf(Appended.class, append(compressed(batch), OPTIONS));
        fixture.advanceTime(5_000);
        assertEquals(0, waitingBytes());

        allowLargeBatches();
        assertEquals(List.of("a=large"), delivered());
    }

    @Test
    void aBatchThatWaitsForItsCommitDoesNotHoldUpOtherLargeBatches() throws Exception {
        isStalled = true;
        var stalled = fixture.orders(0).append(compressed(new BatchBuilder().add(large("a", "5s"))), OPTIONS, () -> {});
        fixture.runAll();
        isStalled = false;

        store(0, large("b", "5s"));
        assertFalse(stalled.isDone());
    }

    @Test
    void theEventLoopsOfASmallHeapShareOneTurnAndSchedulesGoFirst() {
        var turns = new LargeBatchTurns(fixture.shards, new MemoryAccount(256 << 20));
        var begun = new ArrayList<Purpose>();
        var end = new Promise<Boolean>();
        var asked = List.of(Purpose.WRITE, Purpose.WRITE, Purpose.SCHEDULE);
        for (int i = 0; i < asked.size(); i++) {
            var purpose = asked.get(i);
            var _ = turns.run(fixture.shard(i % 2), purpose, _ -> {
                begun.add(purpose);
                return end;
            });
        }
        fixture.runAll();
        assertEquals(List.of(Purpose.WRITE), begun);

        end.complete(true);
        for (int i = 0; i < 3; i++) fixture.advanceTime(100);
        assertEquals(List.of(Purpose.WRITE, Purpose.SCHEDULE, Purpose.WRITE), begun);
    }

    private Stream<Partition> partitions() {
        return fixture.shards.all().stream().flatMap(shard -> shard.partitions().stream());
    }

    private void assertAllCompressed() {
        partitions().forEach(partition -> assertTrue(partition.sizeBytes() < 100_000, partition::toString));
    }

    private List<String> delivered() {
        return visible().stream().map(text -> text.replace(VALUE, "large")).toList();
    }

    private LogRecord small(String key) {
        return record(key + "=1", DueTime.AFTER, "5s");
    }

    private LogRecord large(String key, String delay) {
        return record(key + "=" + VALUE, DueTime.AFTER, delay);
    }

    private void store(int sequence, LogRecord... records) throws MalformedRecords {
        assertInstanceOf(Appended.class, append(compressed(batch(sequence, records)), OPTIONS));
    }

    private static BatchBuilder batch(int sequence, LogRecord... records) {
        var batch = new BatchBuilder().producer(PRODUCER, (short) 0, sequence);
        for (var record : records) batch.add(record);
        return batch;
    }

    private ByteBuffer compressed(BatchBuilder batch) throws MalformedRecords {
        return batch.compress(fixture.shardContext.codecs().compressor(), ZSTD, 1)
                .orElseThrow();
    }
}
