package io.millrace.sim.scenario;

import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import io.millrace.sim.scenario.KeyHistory.KeyValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates batches of keys and values, with or without a transaction, and transaction markers.
final class RandomKeyedBatches {

    static final long NO_PRODUCER = RecordBatch.NO_PRODUCER_ID;

    private static final short COMMIT = 1;

    private RandomKeyedBatches() {}

    /// @param producer [#NO_PRODUCER] for none
    static RecordBatch of(List<KeyValue> records, long producer, int sequence, boolean isTransactional, long nowMs) {
        var builder = new BatchBuilder();
        if (producer != NO_PRODUCER) builder.producer(producer, (short) 0, sequence);
        for (var record : records) builder.add(LogRecord.of(nowMs, bytes(record.key()), bytes(record.value())));
        if (isTransactional) builder.transactional();
        return new RecordBatch(builder.build(), 0);
    }

    /// The control batch that ends a transaction.
    static RecordBatch marker(long producer, boolean isCommit, long nowMs) {
        return new TransactionMarker(isCommit, 0).toBatch(producer, (short) 0, nowMs);
    }

    /// Whether a control record is a commit marker.
    static boolean isCommit(LogRecord marker) {
        var key = marker.key();
        return key != null && key.getShort(key.position() + Short.BYTES) == COMMIT;
    }

    private static @Nullable ByteBuffer bytes(@Nullable String text) {
        return text == null ? null : ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static @Nullable String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? null
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
