package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.RecordError;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.wire.record.KafkaBatchFilter;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Topics with `schema.validation`.
class SchemaValidationTest extends ReplicaTest {

    private static final KafkaRecordReader READER = new KafkaRecordReader(1 << 20);
    private static final long PRODUCER = 9;

    @Override
    ReplicaFixture newFixture() throws IOException {
        return new ReplicaFixture(dir, READER, new KafkaBatchFilter(READER));
    }

    private Promise<AppendResult> append(Partition partition, int sequence, String... values) {
        var batch = new BatchBuilder().producer(PRODUCER, (short) 0, sequence);
        for (var value : values)
            batch.add(
                    LogRecord.of(fixture.loop.wallMs(), null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8))));
        var bytes = batch.build();
        return partition.append(bytes, (short) 1, fixture.release(bytes));
    }

    /// Lets the loop take over the results of checks.
    private void endIteration() {
        fixture.loop.endIteration();
    }

    @Test
    void wrongRecordsAreNamed() {
        var partition = fixture.orders();
        fixture.configure("schema.validation", "full");
        var result = append(partition, 0, "right", "wrong", "right", "wrong if decoded");
        fixture.schemas.runOne();
        endIteration();
        assertEquals(
                new Refused(
                        Errors.INVALID_RECORD,
                        "record 1: the value is wrong",
                        List.of(
                                new RecordError(1, "the value is wrong"),
                                new RecordError(3, "Order.id: the value is wrong"))),
                result.value());
        assertEquals(0, partition.logEndOffset());
        assertEquals(1, fixture.released);
    }

    @Test
    void onlyFullValidationDecodesRecords() {
        var partition = fixture.orders();
        fixture.configure("schema.validation", "id");
        var result = append(partition, 0, "wrong if decoded");
        fixture.schemas.runOne();
        endIteration();
        assertInstanceOf(Appended.class, result.value());
    }

    @ParameterizedTest
    @CsvSource({"compact, true", "delete, false"})
    void theKeyOfATombstoneNeedsNoSchemaWhereItDeletes(String policy, boolean isAppended) {
        var partition = fixture.orders();
        fixture.configure("schema.validation", "full", "cleanup.policy", policy);
        var bytes = new BatchBuilder()
                .add(LogRecord.of(fixture.loop.wallMs(), ByteBuffer.allocate(1), null))
                .build();
        var result = partition.append(bytes, (short) 1, fixture.release(bytes));
        fixture.schemas.runOne();
        endIteration();
        assertEquals(isAppended, result.value() instanceof Appended);
    }

    @Test
    void otherTopicsDoNotAskForSchemas() {
        var result = append(fixture.orders(), 0, "wrong");
        endIteration();
        assertEquals(0, fixture.schemas.waiting());
        assertInstanceOf(Appended.class, result.value());
    }

    @Test
    void batchesStayInOrderWhileSchemasAreLookedUp() {
        var partition = fixture.orders();
        fixture.configure("schema.validation", "full");
        var first = append(partition, 0, "a");
        var second = append(partition, 1, "b");
        fixture.schemas.runLast();
        endIteration();
        assertFalse(second.isDone());
        fixture.schemas.runOne();
        endIteration();
        assertEquals(new OffsetRange(0, 1), ((Appended) first.value()).offsets());
        assertEquals(new OffsetRange(1, 2), ((Appended) second.value()).offsets());
    }

    /// Otherwise the second batch would be the first one of the producer, and the first could not be repeated.
    @Test
    void aBatchIsNotOvertakenWhenItsSchemasCannotBeRead() {
        var partition = fixture.orders();
        fixture.configure("schema.validation", "full");
        var first = append(partition, 0, "unknown");
        var second = append(partition, 1, "b");
        fixture.schemas.runOne();
        fixture.schemas.runOne();
        endIteration();
        assertEquals(Errors.NOT_ENOUGH_REPLICAS, ((Refused) first.value()).code());
        assertInstanceOf(Refused.class, second.value());
        assertEquals(0, partition.logEndOffset());
        var repeated = append(partition, 0, "a");
        fixture.schemas.runOne();
        endIteration();
        assertInstanceOf(Appended.class, repeated.value());
    }
}
