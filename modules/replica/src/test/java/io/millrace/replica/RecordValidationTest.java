package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.RecordError;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.validation.BatchValidator;
import io.millrace.wire.record.KafkaBatchCompressor;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// What the leader finds inside of the batches that producers send.
class RecordValidationTest extends ReplicaTest {

    private static final int ATTRIBUTES_AT = 21;
    private static final int MAX_TIMESTAMP_AT = 35;
    private static final int CRC_AT = 17;
    private static final int LOG_APPEND_TIME = 8;
    private static final int DELETE_HORIZON = 0x40;
    private static final int GZIP = 1;

    private Promise<AppendResult> append(Partition partition, ByteBuffer bytes) {
        return partition.append(bytes, (short) 1, fixture.release(bytes));
    }

    private static Refused refusal(Promise<AppendResult> result) {
        return assertInstanceOf(Refused.class, result.value());
    }

    private static ByteBuffer withCrc(ByteBuffer batch) {
        return batch.putInt(CRC_AT, new RecordBatch(batch, 0).computeCrc());
    }

    private static ByteBuffer withAttributes(ByteBuffer batch, int attributes) {
        return withCrc(batch.putShort(ATTRIBUTES_AT, (short) attributes));
    }

    private static ByteBuffer withMaxTimestamp(ByteBuffer batch, long timestampMs) {
        return withCrc(batch.putLong(MAX_TIMESTAMP_AT, timestampMs));
    }

    private static ByteBuffer key() {
        return ByteBuffer.wrap(new byte[] {'k'});
    }

    private ByteBuffer longBatch() {
        var batch = new BatchBuilder();
        for (int i = 0; i <= BatchValidator.MAX_RECORDS_ON_LOOP; i++)
            batch.add(LogRecord.of(fixture.loop.wallMs(), null, null));
        return batch.build();
    }

    @Test
    void aWrongLargestTimestampInTheHeaderIsCorrected() throws IOException {
        var partition = fixture.orders();
        long timeMs = fixture.loop.wallMs() - 10_000;
        append(partition, withMaxTimestamp(ReplicaFixture.batch(timeMs, "k", -1, -1), -1));
        append(partition, withMaxTimestamp(ReplicaFixture.batch(timeMs, "k", -1, -1), timeMs + 1_000_000_000));
        fixture.loop.endIteration();
        for (var stored : ReplicaFixture.read(partition, 0)) assertEquals(timeMs + 2, stored.maxTimestampMs());
    }

    @Test
    void attributesThatProducersMayNotSetAreCleared() throws IOException {
        var partition = fixture.orders();
        append(partition, withAttributes(fixture.batch(), LOG_APPEND_TIME));
        append(partition, withAttributes(fixture.batch(), DELETE_HORIZON));
        fixture.loop.endIteration();
        for (var stored : ReplicaFixture.read(partition, 0)) assertEquals(0, stored.attributes());

        fixture.configure("message.timestamp.type", "LogAppendTime");
        var refused = refusal(append(partition, withAttributes(fixture.batch(), LOG_APPEND_TIME)));
        assertEquals(Errors.INVALID_TIMESTAMP, refused.code());
        assertEquals(3, refused.recordErrors().size());
    }

    @Test
    void everyInvalidRecordIsNamed() {
        var partition = fixture.orders("cleanup.policy", "compact", "message.timestamp.before.max.ms", "1000");
        long nowMs = fixture.loop.wallMs();
        var batch = new BatchBuilder()
                .add(LogRecord.of(nowMs, key(), null))
                .add(LogRecord.of(nowMs, null, null))
                .add(LogRecord.of(nowMs - 1001, key(), null))
                .add(LogRecord.of(-1, key(), null));
        var refused = refusal(append(partition, batch.build()));
        assertEquals(Errors.INVALID_TIMESTAMP, refused.code());
        assertEquals(
                List.of(1, 2),
                refused.recordErrors().stream().map(RecordError::index).toList());

        var withoutKey = refusal(append(partition, ReplicaFixture.batch(nowMs, null, -1, -1)));
        assertEquals(Errors.INVALID_RECORD, withoutKey.code());
        assertEquals(3, withoutKey.recordErrors().size());
    }

    @Test
    void recordsThatCannotBeReadAreRefused() {
        var partition = fixture.orders();
        assertEquals(
                Errors.INVALID_RECORD,
                refusal(append(partition, withAttributes(fixture.batch(), GZIP)))
                        .code());
        var broken = fixture.batch();
        broken.put(RecordBatch.HEADER_BYTES, (byte) 2);
        assertEquals(
                Errors.INVALID_RECORD,
                refusal(append(partition, withCrc(broken))).code());
        assertEquals(0, partition.logEndOffset());
    }

    @Test
    void aTopicCanDoWithoutALookAtTheRecords() {
        var partition = fixture.orders("record.validation", "header");
        var result = append(partition, withAttributes(fixture.batch(), GZIP));
        fixture.loop.endIteration();
        assertInstanceOf(Appended.class, result.value());
    }

    @Test
    void batchesBehindOneThatAFileThreadValidatesKeepTheirOrder() {
        var partition = fixture.orders();
        var first = append(partition, longBatch());
        var second = append(partition, fixture.batch());
        var third = append(partition, longBatch());
        var invalid = append(partition, withAttributes(fixture.batch(), GZIP));
        fixture.loop.endIteration();
        assertEquals(0, partition.logEndOffset());
        assertEquals(0, fixture.released);

        fixture.runUntilIdle();
        int records = BatchValidator.MAX_RECORDS_ON_LOOP + 1;
        assertEquals(new OffsetRange(0, records), offsets(first));
        assertEquals(new OffsetRange(records, records + 3), offsets(second));
        assertEquals(new OffsetRange(records + 3, 2 * records + 3), offsets(third));
        assertEquals(Errors.INVALID_RECORD, refusal(invalid).code());
        assertEquals(4, fixture.released);
    }

    private static OffsetRange offsets(Promise<AppendResult> result) {
        return assertInstanceOf(Appended.class, result.value()).offsets();
    }

    @Test
    void bytesThatAFileThreadReadsAreReleasedOnlyAfterwards() {
        var partition = fixture.orders();
        var validating = append(partition, longBatch());
        var waiting = append(partition, fixture.batch());
        var elsewhere = new PartitionState(List.of(1, 2), List.of(1, 2), List.of(), 2, 1, 1);
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, elsewhere));
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, refusal(validating).code());
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, refusal(waiting).code());
        assertEquals(1, fixture.released);

        fixture.runUntilIdle();
        assertEquals(2, fixture.released);
        assertEquals(0, partition.logEndOffset());
    }

    @Test
    void aCompressedBatchOfUnknownSizeIsNotRecompressedOnTheLoop() throws MalformedRecords {
        var partition = fixture.orders("record.validation", "header", "compression.type", "lz4");
        var zeros = new BatchBuilder().add(LogRecord.of(fixture.loop.wallMs(), null, ByteBuffer.allocate(5 << 20)));
        var packed = new KafkaBatchCompressor(new KafkaRecordReader(Integer.MAX_VALUE))
                .recompress(new RecordBatch(zeros.build(), 0), GZIP, 6)
                .orElseThrow();
        assertTrue(packed.limit() < 16 << 10);

        var _ = append(partition, packed);
        assertEquals(0, partition.logEndOffset());
        fixture.runUntilIdle();
        assertEquals(1, partition.logEndOffset());
    }

    @Test
    void aBatchWithTooLargeRecordsIsToBeSplit() throws MalformedRecords {
        var partition = fixture.orders("max.decompressed.message.bytes", "1000");
        var zeros = new BatchBuilder().add(LogRecord.of(fixture.loop.wallMs(), null, ByteBuffer.allocate(2_000)));
        var packed = new KafkaBatchCompressor(new KafkaRecordReader(10_000))
                .recompress(new RecordBatch(zeros.build(), 0), GZIP, 6)
                .orElseThrow();
        var result = append(partition, packed);
        assertFalse(result.isDone());
        fixture.runUntilIdle();
        assertTrue(packed.limit() < 1_000);
        assertEquals(Errors.MESSAGE_TOO_LARGE, refusal(result).code());
    }
}
